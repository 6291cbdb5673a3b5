package io.holdfast.examples.lostupdates;

/** A way to protect the accounts. Each has its own accounts and lock, and the same lease time. */
enum Setup {
  NO_LOCK("no lock"),
  SHEDLOCK("ShedLock, `safeUpdate`"),
  SPRING_INTEGRATION("Spring Integration"),
  REDISSON("Redisson `RLock`"),
  REDISSON_CHECKED("Redisson `RFencedLock`, token checked at the write"),
  REDISSON_CLAIMED("Redisson `RFencedLock`, token checked before the read and at the write"),
  NO_ROLLBACK("Holdfast, `failOnLoss = false`"),
  HOLDFAST("Holdfast"),
  FENCED("Holdfast, `fenced = true`"),
  NO_CLAIM("fencing broken on purpose: token not stored before the read"),
  NO_COMPARISON("fencing broken on purpose: token not checked at the commit");

  private final String title;

  Setup(String title) {
    this.title = title;
  }

  /** Returns its name in Markdown. */
  String title() {
    return title;
  }

  boolean isPlantedBug() {
    return this == NO_CLAIM || this == NO_COMPARISON;
  }
}
