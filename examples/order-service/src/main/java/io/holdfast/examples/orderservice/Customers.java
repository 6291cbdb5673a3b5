package io.holdfast.examples.orderservice;

import io.holdfast.examples.launch.WorkerThreads;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/** Simulated customers, who repeatedly send orders to a random process of the service. */
final class Customers {

  private static final int CREATED = 201;
  private static final int CONFLICT = 409;
  private static final int MAX_PIECES = 3;
  private static final int DELIVERED_PIECES = 40;
  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(60);

  /** How long a customer considers another article where one is sold out. */
  private static final Duration SOLD_OUT_PAUSE = Duration.ofMillis(50);

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final List<URI> services;
  private final Duration pause;
  private final boolean deliveries;
  private final WorkerThreads threads = new WorkerThreads();
  private final AtomicInteger sold = new AtomicInteger();
  private final AtomicInteger failed = new AtomicInteger();
  private volatile boolean stopped;

  /**
   * Creates the customers without starting them.
   *
   * @param services the addresses of the processes
   * @param pause the pause of a customer between two orders
   * @param deliveries whether to order a delivery if an article is sold out
   */
  Customers(List<URI> services, Duration pause, boolean deliveries) {
    this.services = List.copyOf(services);
    this.pause = pause;
    this.deliveries = deliveries;
  }

  /** Starts {@code count} customers. */
  void start(int count) {
    for (int i = 0; i < count; i++) {
      Random choice = new Random(i);
      threads.start("customer-" + (i + 1), () -> buy(choice));
    }
  }

  private void buy(Random choice) {
    while (!stopped) {
      URI service = services.get(choice.nextInt(services.size()));
      String article = Warehouse.ARTICLES.get(choice.nextInt(Warehouse.ARTICLES.size()));
      int pieces = 1 + choice.nextInt(MAX_PIECES);
      try {
        int status = post(service, "/orders?article=%s&pieces=%d".formatted(article, pieces));
        count(status);
        if (status == CONFLICT) {
          if (deliveries) {
            post(service, "/deliveries?article=%s&pieces=%d".formatted(article, DELIVERED_PIECES));
          }
          LockSupport.parkNanos(SOLD_OUT_PAUSE.toNanos());
        }
      } catch (IOException e) {
        failed.incrementAndGet();
      } catch (InterruptedException e) {
        return;
      }
      LockSupport.parkNanos(pause.toNanos());
    }
  }

  private int post(URI service, String path) throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(service.resolve(path))
            .timeout(RESPONSE_TIMEOUT)
            .POST(HttpRequest.BodyPublishers.noBody())
            .build();
    return http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
  }

  private void count(int status) {
    if (status == CREATED) {
      sold.incrementAndGet();
    } else if (status != CONFLICT) {
      failed.incrementAndGet();
    }
  }

  /** Returns the number of accepted orders. */
  int sold() {
    return sold.get();
  }

  /** Returns the number of failed requests. */
  int failed() {
    return failed.get();
  }

  /** Stops the customers, and waits for their pending requests. */
  void stop() throws InterruptedException {
    stopped = true;
    threads.join(RESPONSE_TIMEOUT);
  }
}
