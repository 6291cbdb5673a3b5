package io.holdfast.examples.documents.wallet;

record Payment(String id, long account, long amount) {}
