package io.holdfast.examples.documents.wallet;

record Mail(String id, String recipient, String body) {}
