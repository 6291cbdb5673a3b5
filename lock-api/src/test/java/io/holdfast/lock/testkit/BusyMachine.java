package io.holdfast.lock.testkit;

import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Calls {@link RealTime#allowForABusyMachine} before the tests of a class. */
public final class BusyMachine implements BeforeAllCallback {

  @Override
  public void beforeAll(ExtensionContext context) {
    RealTime.allowForABusyMachine();
  }
}
