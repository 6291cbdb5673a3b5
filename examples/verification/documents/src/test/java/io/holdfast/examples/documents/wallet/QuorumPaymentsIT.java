package io.holdfast.examples.documents.wallet;

import io.holdfast.examples.documents.TwoInstancesFixture;
import org.junit.jupiter.api.Tag;

/** Takes a payment through the same events on a quorum. */
@Tag("slow")
class QuorumPaymentsIT extends PaymentsIT {

  @Override
  TwoInstancesFixture startInstances(Class<?>... beans) {
    return TwoInstancesFixture.onAQuorum(beans);
  }
}
