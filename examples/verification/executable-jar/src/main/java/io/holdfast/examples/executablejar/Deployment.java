package io.holdfast.examples.executablejar;

import java.util.List;
import org.springframework.stereotype.Component;

/** Tells the live instance from a standby. A test names the live instance in the journal. */
@Component
public final class Deployment {

  static final String LIVE = "live";

  private final Journal journal;

  Deployment(Journal journal) {
    this.journal = journal;
  }

  public boolean isLive() {
    List<Journal.Event> switches = journal.events(LIVE);
    return !switches.isEmpty()
        && switches.get(switches.size() - 1).detail().equals(journal.instance());
  }
}
