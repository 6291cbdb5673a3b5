package io.holdfast.examples.documents.wallet;

interface Mailer {

  /** Throws unless the mail server has accepted the mail. */
  void send(Mail mail);
}
