package io.holdfast.server.bytes;

/** Matches glob patterns like {@code stringmatchlen} of Redis. */
public final class Glob {

  private Glob() {}

  /**
   * Returns whether the whole text matches. Only the last star is extended after a mismatch,
   * because earlier ones have already matched what they need. So the time is at most the length of
   * the pattern times that of the text.
   */
  public static boolean matches(Bytes pattern, Bytes text) {
    byte[] wanted = pattern.array();
    byte[] given = text.array();
    int p = 0;
    int star = -1;
    int starEnd = 0; // The end of the text that the last star matches.
    for (int t = 0; t < given.length; ) {
      int next;
      if (p < wanted.length && wanted[p] == '*') {
        star = p++;
        starEnd = t;
      } else if (p < wanted.length && (next = matchOne(wanted, p, given[t])) >= 0) {
        p = next;
        t++;
      } else if (star >= 0) {
        p = star + 1;
        t = ++starEnd;
      } else {
        return false;
      }
    }
    while (p < wanted.length && wanted[p] == '*') {
      p++;
    }
    return p == wanted.length;
  }

  /**
   * Returns the index after the current pattern element if it matches the byte, or a negative
   * number.
   */
  private static int matchOne(byte[] pattern, int at, byte letter) {
    return switch (pattern[at]) {
      case '?' -> at + 1;
      case '[' -> {
        int end = matchClass(pattern, at, letter);
        yield end < 0 ? -1 : end + 1;
      }
      default -> {
        int p = pattern[at] == '\\' && at + 1 < pattern.length ? at + 1 : at;
        yield pattern[p] == letter ? p + 1 : -1;
      }
    };
  }

  /**
   * Matches a byte against the character class that begins here.
   *
   * @return the index of the closing bracket, or of the last byte if there is none; negative if the
   *     byte does not match
   */
  private static int matchClass(byte[] pattern, int open, byte candidate) {
    int p = open + 1;
    boolean negated = p < pattern.length && pattern[p] == '^';
    if (negated) {
      p++;
    }
    boolean found = false;
    int c = candidate & 0xff;
    while (p < pattern.length && pattern[p] != ']') {
      if (pattern[p] == '\\' && p + 1 < pattern.length) {
        p++;
        found |= pattern[p] == candidate;
      } else if (p + 2 < pattern.length && pattern[p + 1] == '-') {
        int low = Math.min(pattern[p] & 0xff, pattern[p + 2] & 0xff);
        int high = Math.max(pattern[p] & 0xff, pattern[p + 2] & 0xff);
        found |= c >= low && c <= high;
        p += 2; // The end of a range is never the closing bracket of the class.
      } else {
        found |= pattern[p] == candidate;
      }
      p++;
    }
    return found != negated ? Math.min(p, pattern.length - 1) : -1;
  }
}
