package io.holdfast.examples.persistencelab;

/** The lab cannot continue. The message is printed for the user. */
final class LabException extends RuntimeException {

  private static final long serialVersionUID = 1;

  LabException(String message, Throwable cause) {
    super(message + ": " + cause.getMessage(), cause);
  }

  LabException(String message) {
    super(message);
  }
}
