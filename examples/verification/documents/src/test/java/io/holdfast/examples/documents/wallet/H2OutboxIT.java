package io.holdfast.examples.documents.wallet;

import io.holdfast.examples.documents.TwoInstancesFixture;
import javax.sql.DataSource;

/** Runs the contract on H2. */
class H2OutboxIT extends OutboxContract {

  @Override
  DataSource newDatabase() {
    return TwoInstancesFixture.startH2();
  }
}
