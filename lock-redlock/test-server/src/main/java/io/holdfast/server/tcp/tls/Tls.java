package io.holdfast.server.tcp.tls;

import io.holdfast.server.host.Conversation;
import io.holdfast.server.host.Dialer;
import io.holdfast.server.host.Peer;
import io.holdfast.server.host.ServerLogger;
import io.holdfast.server.host.Service;
import io.holdfast.server.tcp.tls.TlsSettings.Authorities;
import io.holdfast.server.tcp.tls.TlsSettings.KeyFiles;
import io.holdfast.server.tcp.tls.TlsSettings.Terms;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;

/** The TLS settings of one server, for its event loop thread only. */
public final class Tls {

  private static final System.Logger LOG = new ServerLogger(Tls.class);
  private static final List<String> PROTOCOLS = List.of("TLSv1", "TLSv1.1", "TLSv1.2", "TLSv1.3");
  private static final List<String> DEFAULT_PROTOCOLS = List.of("TLSv1.2", "TLSv1.3");

  private final TlsBuffers scratch = new TlsBuffers();
  private SSLContext context;
  private SSLContext contextAsClient;
  private SSLParameters parameters;

  /**
   * Creates the settings.
   *
   * @throws IllegalArgumentException if they are invalid; the message says why
   */
  public Tls(TlsSettings settings) {
    context = contextOf(settings);
    contextAsClient = contextAsClientOf(settings, context);
    parameters = parametersOf(settings, context);
  }

  /**
   * Uses other settings for new connections.
   *
   * @throws IllegalArgumentException if they are invalid; then nothing has changed
   */
  public void use(TlsSettings settings) {
    SSLContext newContext = contextOf(settings);
    SSLContext newContextAsClient = contextAsClientOf(settings, newContext);
    parameters = parametersOf(settings, newContext);
    context = newContext;
    contextAsClient = newContextAsClient;
  }

  /** Wraps a service with TLS; clients reach it after a successful handshake. */
  public Service wrap(Service service) {
    return peer -> begin(engineOfServer(), peer, answering(service));
  }

  /**
   * Wraps a service like {@link #wrap(Service)}, for other servers, which must present a
   * certificate.
   */
  public Service wrapForServers(Service service) {
    return peer -> {
      SSLEngine engine = engineOfServer();
      engine.setNeedClientAuth(true);
      return begin(engine, peer, answering(service));
    };
  }

  /** Wraps a dialer with TLS; it is called after a successful handshake. */
  public Dialer wrap(Dialer dialer) {
    return new Dialer() {
      @Override
      public Conversation connected(Peer server) {
        SSLEngine engine = contextAsClient.createSSLEngine();
        engine.setUseClientMode(true);
        engine.setSSLParameters(parameters);
        return begin(engine, server, dialer);
      }

      @Override
      public void failed(String reason) {
        dialer.failed(reason);
      }
    };
  }

  private SSLEngine engineOfServer() {
    SSLEngine engine = context.createSSLEngine();
    engine.setUseClientMode(false);
    engine.setSSLParameters(parameters);
    return engine;
  }

  private Conversation begin(SSLEngine engine, Peer socket, Dialer caller) {
    return new TlsConnection(engine, scratch, socket, caller).begin();
  }

  private static Dialer answering(Service service) {
    return new Dialer() {
      @Override
      public Conversation connected(Peer client) {
        return service.connect(client);
      }

      @Override
      public void failed(String reason) {
        LOG.log(System.Logger.Level.WARNING, "Error accepting a client connection: " + reason);
      }
    };
  }

  /**
   * Creates a context with the keys and authorities of the settings.
   *
   * @throws IllegalArgumentException if they are invalid; the message says why
   */
  public static SSLContext contextOf(TlsSettings settings) {
    if (settings.own().certificate().isEmpty()) {
      throw new IllegalArgumentException("No tls-cert-file configured!");
    }
    if (settings.own().key().isEmpty()) {
      throw new IllegalArgumentException("No tls-key-file configured!");
    }
    if (settings.trusted().required() && settings.trusted().isNobody()) {
      throw new IllegalArgumentException(
          "Either tls-ca-cert-file or tls-ca-cert-dir must be specified when tls-cluster,"
              + " tls-replication or tls-auth-clients are enabled!");
    }
    return contextOf(settings.own(), settings.trusted());
  }

  private static SSLContext contextAsClientOf(TlsSettings settings, SSLContext own) {
    return settings.asClient().isNothing()
        ? own
        : contextOf(settings.asClient(), settings.trusted());
  }

  private static SSLContext contextOf(KeyFiles shown, Authorities trusted) {
    try {
      SSLContext made = SSLContext.getInstance("TLS");
      made.init(KeyStores.keys(shown), KeyStores.authorities(trusted), null);
      return made;
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  private static SSLParameters parametersOf(TlsSettings settings, SSLContext context) {
    SSLParameters made = context.getDefaultSSLParameters();
    Terms terms = settings.terms();
    made.setProtocols(protocolsOf(terms).toArray(String[]::new));
    made.setCipherSuites(suitesOf(terms, made, context));
    made.setUseCipherSuitesOrder(terms.choosesCipher());
    // Each of the two setters resets the other.
    if (settings.clients().equals("yes")) {
      made.setNeedClientAuth(true);
    } else {
      made.setWantClientAuth(settings.clients().equals("optional"));
    }
    return made;
  }

  private static List<String> protocolsOf(Terms terms) {
    if (terms.protocols().isBlank()) {
      return DEFAULT_PROTOCOLS;
    }
    List<String> chosen = new ArrayList<>();
    for (String word : terms.protocols().strip().split(" +", -1)) {
      chosen.add(
          PROTOCOLS.stream()
              .filter(word::equalsIgnoreCase)
              .findFirst()
              .orElseThrow(() ->
                  new IllegalArgumentException(
                      "Invalid tls-protocols specified. Use a combination of 'TLSv1',"
                          + " 'TLSv1.1', 'TLSv1.2' and 'TLSv1.3'.")));
    }
    return Collections.unmodifiableList(chosen);
  }

  /**
   * Returns the cipher suites for TLS 1.3 and for earlier versions: the configured ones, or the
   * defaults.
   */
  private static String[] suitesOf(Terms terms, SSLParameters usual, SSLContext context) {
    List<String> known = List.of(usual.getCipherSuites());
    List<String> earlier = known.stream().filter(suite -> suite.contains("_WITH_")).toList();
    List<String> suites = new ArrayList<>(known);
    suites.removeAll(earlier);
    if (!terms.cipherSuites().isEmpty()) {
      suites = new ArrayList<>(List.of(terms.cipherSuites().split(":", -1)));
      if (!List.of(context.getSupportedSSLParameters().getCipherSuites()).containsAll(suites)) {
        throw new IllegalArgumentException(
            "Failed to configure ciphersuites: " + terms.cipherSuites());
      }
    }
    String words = terms.ciphers().isEmpty() ? "DEFAULT" : terms.ciphers();
    List<String> chosen = CipherList.choose(words, earlier);
    if (chosen.isEmpty()) {
      throw new IllegalArgumentException("Failed to configure ciphers: " + terms.ciphers());
    }
    suites.addAll(chosen);
    return suites.toArray(String[]::new);
  }
}
