package io.holdfast.server.tcp.tls;

import io.holdfast.server.tcp.tls.TlsSettings.Authorities;
import io.holdfast.server.tcp.tls.TlsSettings.KeyFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.cert.Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;

/** Loads files with keys and certificates into Java's key managers and trust managers. */
final class KeyStores {

  private static final char[] NO_PASSWORD = {};
  private static final byte[] SAMPLE = {1, 2, 3};

  private KeyStores() {}

  /** Reads a file; throws an exception if the content is invalid. */
  @FunctionalInterface
  private interface Reading<T> {
    T read() throws GeneralSecurityException, IOException;
  }

  private static <T> T read(String what, String file, Reading<T> reading) throws IOException {
    try {
      return reading.read();
    } catch (NoSuchFileException e) {
      throw new IOException("Failed to load " + what + ": " + file + ": no such file", e);
    } catch (GeneralSecurityException | IOException | IllegalArgumentException e) {
      throw new IOException("Failed to load " + what + ": " + file + ": " + e.getMessage(), e);
    }
  }

  static KeyManager[] keys(KeyFiles files) throws GeneralSecurityException, IOException {
    List<Certificate> chain = certificates("certificate", Path.of(files.certificate()));
    PrivateKey key =
        read(
            "private key",
            files.key(),
            () -> {
              PrivateKey found = PemFile.read(Path.of(files.key())).privateKey(files.password());
              requireOneAnother(found, chain.get(0));
              return found;
            });
    KeyStore store = emptyStore();
    store.setKeyEntry("own", key, NO_PASSWORD, chain.toArray(Certificate[]::new));
    KeyManagerFactory factory =
        KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    factory.init(store, NO_PASSWORD);
    return factory.getKeyManagers();
  }

  /**
   * Returns the trusted certificate authorities; none if none are configured, not even those of the
   * JVM.
   */
  static TrustManager[] authorities(Authorities named)
      throws GeneralSecurityException, IOException {
    if (named.isNobody()) {
      return new TrustManager[0];
    }
    List<Certificate> all = new ArrayList<>();
    if (!named.file().isEmpty()) {
      all.addAll(certificates("ca certificate(s) file", Path.of(named.file())));
    }
    if (!named.dir().isEmpty()) {
      try (Stream<Path> files = Files.list(Path.of(named.dir()))) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          all.addAll(PemFile.read(file).certificates());
        }
      }
    }
    KeyStore store = emptyStore();
    for (Certificate authority : all) {
      store.setCertificateEntry(Integer.toString(store.size()), authority);
    }
    TrustManagerFactory factory =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    factory.init(store);
    return factory.getTrustManagers();
  }

  private static List<Certificate> certificates(String what, Path file) throws IOException {
    return read(
        what,
        file.toString(),
        () -> {
          List<Certificate> found = PemFile.read(file).certificates();
          if (found.isEmpty()) {
            throw new IOException("no certificate in it");
          }
          return found;
        });
  }

  /** Not PKCS12, which hashes the password 10,000 times: this store has none and is not saved. */
  private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    return store;
  }

  /** Checks that the private key matches the certificate, by verifying a signature. */
  private static void requireOneAnother(PrivateKey key, Certificate certificate)
      throws GeneralSecurityException {
    String name =
        switch (key.getAlgorithm()) {
          case "RSA" -> "SHA256withRSA";
          case "EC" -> "SHA256withECDSA";
          default -> null;
        };
    if (name == null) {
      return;
    }
    Signature signature = Signature.getInstance(name);
    signature.initSign(key);
    signature.update(SAMPLE);
    byte[] signed = signature.sign();
    signature.initVerify(certificate);
    signature.update(SAMPLE);
    if (!signature.verify(signed)) {
      throw new SignatureException("private key does not match the certificate");
    }
  }
}
