/** Command line options, exit statuses, threads and server processes that examples share. */
@NullMarked
package io.holdfast.examples.launch;

import org.jspecify.annotations.NullMarked;
