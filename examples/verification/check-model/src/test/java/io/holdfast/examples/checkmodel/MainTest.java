package io.holdfast.examples.checkmodel;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MainTest {

  private static final String SPEC = "../../../docs/spec/";

  private final ByteArrayOutputStream said = new ByteArrayOutputStream();

  private int check(String... args) {
    PrintStream out = new PrintStream(said, true, StandardCharsets.UTF_8);
    return new Main(out, out).run(args);
  }

  private String said() {
    return said.toString(StandardCharsets.UTF_8);
  }

  @Test
  void quorum_withRestartingMasters_keepsItsInvariants() {
    assertThat(check(SPEC + "RedLock.cfg", "MaxTime=2", "MaxRestarts=1")).isZero();
    assertThat(said()).matches("\\d{6} states, all invariants hold\\R");
  }

  @Test
  @Tag("slow")
  void quorum_withFencingTokens_keepsItsInvariants() {
    assertThat(check(SPEC + "RedLockFenced.cfg", "MaxTime=2", "MaxToken=2")).isZero();
    assertThat(said()).matches("\\d{6} states, all invariants hold\\R");
  }

  /** In the other file a lease is valid for one tick, so that no renewal can extend it. */
  @Test
  @Tag("ci")
  void quorum_whoseRestartedMastersConfirmRenewals_keepsItsInvariants() {
    assertThat(check(SPEC + "RedLockRenewed.cfg", "MaxTime=2")).isZero();
  }

  @Test
  @Tag("ci")
  void quorum_withAForcedReleaseAndAnOldSnapshot_keepsItsInvariants() {
    assertThat(check(SPEC + "RedLockForced.cfg", "MaxTime=2", "MaxRestarts=1")).isZero();
  }

  @ParameterizedTest
  @CsvSource({
    "RedLockRenewed.cfg, RejectsGaps=FALSE,    MUTUAL_EXCLUSION",
    "RedLockForced.cfg,  AwaitsMajority=FALSE, FORCED_RELEASE_LASTS",
  })
  void renewal_thatTrustsARestartedMaster_isFoundWithItsSteps(
      String constants, String wrong, String invariant) {
    assertThat(check(SPEC + constants, wrong, "MaxTime=2", "MaxRestarts=1")).isEqualTo(1);
    assertThat(said()).contains("Restart  ", "Renew  ").endsWith(invariant + " does not hold\n");
  }

  /** The restarted master has returned the token, so it needs no Raise, which it would refuse. */
  @Test
  @Tag("slow")
  void forgottenVote_withFencingTokens_isFound() {
    String constants = SPEC + "RedLockRenewed.cfg";

    check(
        constants, "RejectsGaps=FALSE", "Fenced=TRUE", "MaxToken=2", "MaxTime=2", "MaxRestarts=1");

    assertThat(said()).endsWith("MUTUAL_EXCLUSION does not hold\n");
  }

  @ParameterizedTest
  @CsvSource({
    "half of the nodes are a quorum,      RedLock.cfg,       Majority=1,   MUTUAL_EXCLUSION",
    "restarted masters vote immediately,  RedLock.cfg,       Quarantine=0, MUTUAL_EXCLUSION",
    "the quarantine is too short,  RedLockRenewed.cfg,       Quarantine=1, MUTUAL_EXCLUSION",
    "clock drift is ignored,              RedLock.cfg,       Drift=0,      MUTUAL_EXCLUSION",
    "a token is committed on one node,    RedLockFenced.cfg, Settle=1,     TOKENS_RISE",
  })
  void bug_inTheProtocol_isFoundWithItsSteps(
      String bug, String constants, String wrong, String invariant) {
    assertThat(check(SPEC + constants, wrong, "MaxTime=1")).as(bug).isEqualTo(1);
    assertThat(said()).contains("  1  Ask          phase[c1] = asking").contains("HandOut  ");
    assertThat(said()).endsWith(invariant + " does not hold\n");
  }

  @Test
  void constants_outOfRange_areRejected() {
    assertThat(check(SPEC + "RedLock.cfg", "Lease=99")).isEqualTo(2);
    assertThat(said()).contains("Lease must be a number from 0 to 15, was '99'");
    assertThat(check(SPEC + "RedLock.cfg", "Nodes=n1")).isEqualTo(2);
    assertThat(said()).contains("Nodes must be a set of up to five names");
  }
}
