package io.holdfast.lock.redis.internal.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.redis.internal.failover.Session.Identity;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A client leaves its master only if it is certain that the other address has another server. */
class SessionIdentityTest {

  @ParameterizedTest
  @CsvSource({"a, a, SAME", "a, b, OTHER", "'', b, UNKNOWN", "a, '', UNKNOWN", "'', '', UNKNOWN"})
  void runIds_decideOnlyIfBothAreKnown(String one, String other, Identity expected) {
    assertThat(Identity.ofRunIds(one, other)).isEqualTo(expected);
  }

  @ParameterizedTest
  @EnumSource(Identity.class)
  void oneSignOfTheSameServer_outweighsAnyOther(Identity sign) {
    assertThat(Identity.combine(Identity.SAME, sign, false)).isEqualTo(Identity.SAME);
    assertThat(Identity.combine(sign, Identity.SAME, false)).isEqualTo(Identity.SAME);
  }

  @ParameterizedTest
  @CsvSource({"OTHER, UNKNOWN, OTHER", "UNKNOWN, OTHER, OTHER", "UNKNOWN, UNKNOWN, UNKNOWN"})
  void anotherServer_needsOneSign(Identity one, Identity other, Identity expected) {
    assertThat(Identity.combine(one, other, /* mayBeShards= */ false)).isEqualTo(expected);
  }

  @ParameterizedTest
  @EnumSource(names = {"OTHER", "UNKNOWN"})
  void shardsThatDiffer_mayBelongTogether(Identity sign) {
    assertThat(Identity.combine(Identity.OTHER, sign, /* mayBeShards= */ true))
        .isEqualTo(Identity.UNKNOWN);
  }
}
