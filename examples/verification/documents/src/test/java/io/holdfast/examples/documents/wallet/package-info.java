/** The sample of docs/payments.md. */
@NullMarked
package io.holdfast.examples.documents.wallet;

import org.jspecify.annotations.NullMarked;
