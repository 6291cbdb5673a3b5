package io.holdfast.examples.persistencelab;

import java.util.ArrayList;
import java.util.List;

/** A persistence policy, as server directives. */
enum Policy {
  NOTHING("nothing", "--appendonly no --save"),
  RDB("RDB, save 1 100", "--appendonly no --save", "1 100"),
  AOF_NO("AOF, no sync", "--appendonly yes --appendfsync no --save"),
  AOF_EVERYSEC("AOF, everysec", "--appendonly yes --appendfsync everysec --save"),
  AOF_ALWAYS("AOF, always", "--appendonly yes --appendfsync always --save"),
  MIXED(
      "mixed, everysec",
      "--appendonly yes --appendfsync everysec --aof-use-rdb-preamble yes"
          + " --auto-aof-rewrite-min-size 1mb --save");

  private final String title;
  private final String words;
  private final String save;

  Policy(String title, String words) {
    this(title, words, "");
  }

  Policy(String title, String words, String save) {
    this.title = title;
    this.words = words;
    this.save = save;
  }

  String title() {
    return title;
  }

  /** The command-line options. The save points are a single argument, which is empty for none. */
  List<String> directives() {
    List<String> directives = new ArrayList<>(List.of(words.split(" ")));
    directives.add(save);
    return directives;
  }
}
