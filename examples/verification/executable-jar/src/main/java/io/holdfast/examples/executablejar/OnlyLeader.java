package io.holdfast.examples.executablejar;

import io.holdfast.lock.LeaderElection;
import io.holdfast.lock.LockClient;
import java.util.concurrent.CompletableFuture;
import org.springframework.boot.ApplicationRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Profile;

/** A service without a web server, jobs or listeners, whose threads would keep the JVM running. */
@Configuration(proxyBeanMethods = false)
@Profile("leader")
class OnlyLeader {

  private final CompletableFuture<Void> elected = new CompletableFuture<>();

  /** The work reports the end of the main thread, and whether it goes on for some seconds. */
  @Bean
  LeaderElection.Candidacy leader(LockClient locks, Journal journal) {
    Thread main = Thread.currentThread();
    return locks
        .election("only")
        .lead(term -> {
          journal.add("elected", "");
          elected.complete(null);
          main.join();
          Thread.sleep(3_000);
          journal.add("outlived main", "");
          Thread.sleep(Long.MAX_VALUE);
        });
  }

  /** Lets the main thread end only when the work runs. */
  @Bean
  ApplicationRunner awaitElection() {
    return arguments -> elected.join();
  }
}
