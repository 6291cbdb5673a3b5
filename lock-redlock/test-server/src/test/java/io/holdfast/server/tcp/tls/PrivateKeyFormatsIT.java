package io.holdfast.server.tcp.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.interfaces.ECPrivateKey;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Private keys in all formats that openssl writes. */
@EnabledIf("hasOpenssl")
@Tag("ci")
class PrivateKeyFormatsIT {

  private static final String PASSWORD = "of-a-test";

  @TempDir private static Path dir;

  static boolean hasOpenssl() {
    try {
      return run("version") == 0;
    } catch (IOException e) {
      return false;
    }
  }

  private static int run(String arguments) throws IOException {
    Process process =
        new ProcessBuilder(("openssl " + arguments).split(" "))
            .directory(dir == null ? null : dir.toFile())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
    try {
      assertThat(process.waitFor(2, TimeUnit.MINUTES)).isTrue();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
    return process.exitValue();
  }

  @BeforeAll
  static void createKeys() throws IOException {
    for (String arguments :
        new String[] {
          "genrsa -out rsa 2048",
          "rsa -in rsa -traditional -out rsa-old",
          "rsa -in rsa -traditional -aes128 -passout pass:of-a-test -out rsa-old-locked",
          "pkcs8 -topk8 -in rsa -passout pass:of-a-test -out rsa-locked",
          "ecparam -name prime256v1 -genkey -out ec-old",
          "pkcs8 -topk8 -nocrypt -in ec-old -out ec",
          "genpkey -algorithm ed25519 -out ed25519"
        }) {
      assertThat(run(arguments)).describedAs(arguments).isZero();
    }
  }

  private static PrivateKey read(String name, String password) throws Exception {
    return PemFile.read(dir.resolve(name)).privateKey(password);
  }

  @ParameterizedTest
  @CsvSource({"rsa-old, rsa", "rsa-locked, rsa"})
  void privateKey_inAnotherFormat_isTheSame(String form, String plain) throws Exception {
    assertThat(read(form, PASSWORD)).isEqualTo(read(plain, ""));
  }

  @Test
  void privateKey_ofEllipticCurve_inLegacyFormat_isTheSame() throws Exception {
    // Only one of the formats includes the public key.
    assertThat(((ECPrivateKey) read("ec-old", "")).getS())
        .isEqualTo(((ECPrivateKey) read("ec", "")).getS());
  }

  @Test
  void privateKey_ed25519_isRead() throws Exception {
    assertThat(read("ed25519", "").getAlgorithm()).isEqualTo("EdDSA");
  }

  @Test
  void privateKey_wrongPassword_isRejected() {
    assertThatThrownBy(() -> read("rsa-locked", "wrong"))
        .isInstanceOfAny(GeneralSecurityException.class, IOException.class);
  }

  @Test
  void privateKey_legacyEncryption_isRejectedWithInstructions() {
    assertThatThrownBy(() -> read("rsa-old-locked", PASSWORD))
        .hasMessageContaining("openssl pkcs8 -topk8");
  }
}
