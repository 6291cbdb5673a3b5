package io.holdfast.examples.executablejar;

import io.holdfast.examples.executablejar.BoxOffice.Answer;
import io.holdfast.examples.executablejar.Journal.Event;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Two instances of the {@link BoxOffice} behind a load balancer, which repeats the open requests of
 * a killed instance on the other instance. Thread-safe.
 */
final class BoxOffices implements AutoCloseable {

  /** A request, whose ID is its position among all requests. */
  private record Request(Instance target, String text, CompletableFuture<Answer> answer) {}

  final Instance doomed;
  final Instance survivor;
  final Journal journal;

  private final List<Request> requests = new ArrayList<>();
  private boolean isKilled;

  /** Starts both instances, and does not wait for them. */
  BoxOffices(Path folder, String... settings) throws IOException {
    this.journal = Instance.journal(folder);
    this.doomed = new Instance(folder, "doomed", settings);
    this.survivor = new Instance(folder, "survivor", settings);
  }

  synchronized CompletableFuture<Answer> send(Instance preferred, String text) {
    Request request = new Request(isKilled ? survivor : preferred, text, new CompletableFuture<>());
    try {
      request.target().send(requests.size() + " " + text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    requests.add(request);
    return request.answer();
  }

  /** Completes the requests that have an answer in the journal. */
  void deliverAnswers() {
    List<Event> answers = journal.events(BoxOffice.ANSWER);
    synchronized (this) {
      for (Event answer : answers) {
        String[] words = answer.detail().split(" ", -1);
        requests.get(Integer.parseInt(words[0])).answer().complete(Answer.valueOf(words[1]));
      }
    }
  }

  /** Sends SIGKILL to the doomed instance, and returns the requests that it has not answered. */
  synchronized List<String> kill() {
    doomed.close();
    isKilled = true;
    deliverAnswers();
    List<Request> open =
        requests.stream().filter(one -> one.target() == doomed && !one.answer().isDone()).toList();
    for (Request request : open) {
      var _ = send(survivor, request.text()).thenAccept(request.answer()::complete);
    }
    return open.stream().map(Request::text).toList();
  }

  @Override
  public synchronized void close() {
    if (!isKilled) {
      doomed.close();
    }
    survivor.close();
  }
}
