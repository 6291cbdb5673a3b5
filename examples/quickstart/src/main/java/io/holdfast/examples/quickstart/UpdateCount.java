package io.holdfast.examples.quickstart;

/**
 * The updates of a scenario.
 *
 * @param written the number of updates that the workers wrote
 * @param kept the number of updates in the ledger
 */
record UpdateCount(long written, long kept) {

  static UpdateCount of(MessageLog log, Ledger ledger) {
    return new UpdateCount(log.all(WorkerMessage.Type.WROTE).size(), ledger.read().total());
  }

  boolean isExact() {
    return kept == written;
  }

  String describe() {
    return "%s of %s updates were lost".formatted(written - kept, written);
  }
}
