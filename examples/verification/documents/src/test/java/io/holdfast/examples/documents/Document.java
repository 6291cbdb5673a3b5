package io.holdfast.examples.documents;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A Markdown file.
 *
 * @param path relative to the root of the repository
 * @param text the complete text
 */
public record Document(Path path, String text) {

  private static final Pattern FENCED =
      Pattern.compile("^( *)```(\\w*)\\n(.*?)^ *```$", Pattern.MULTILINE | Pattern.DOTALL);

  private static final Pattern SPAN = Pattern.compile("`([^`\\n]+)`");
  private static final Pattern HEADING = Pattern.compile("^#+ (.+)$", Pattern.MULTILINE);

  static List<Document> all() {
    return Repository.files(Repository.ROOT, ".md").stream().map(Document::of).toList();
  }

  static Document of(Path file) {
    return new Document(Repository.ROOT.relativize(file), Repository.read(file));
  }

  public static Document named(String path) {
    return of(Repository.ROOT.resolve(path));
  }

  /** The text without its code blocks. */
  String prose() {
    return FENCED.matcher(text).replaceAll("");
  }

  /** The code blocks in that language. */
  public List<String> code(String language) {
    return FENCED
        .matcher(text)
        .results()
        .filter(block -> block.group(2).equals(language))
        .map(block -> block.group(3))
        .toList();
  }

  /** The code spans of the text. */
  public List<String> spans() {
    return groups(SPAN, prose());
  }

  /** The anchors of the headings, as GitHub generates them. */
  Set<String> anchors() {
    return groups(HEADING, prose()).stream()
        .map(heading ->
            heading
                .replaceAll("\\[([^]]*)]\\([^)]*\\)", "$1")
                .toLowerCase(Locale.ROOT)
                .replaceAll("[^\\p{L}\\p{N} _-]", "")
                .replace(' ', '-'))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** The first group of each match in the document. */
  List<String> find(Pattern pattern) {
    return groups(pattern, text);
  }

  private static List<String> groups(Pattern pattern, String text) {
    List<String> found = new ArrayList<>();
    for (MatchResult match : pattern.matcher(text).results().toList()) {
      found.add(match.group(1));
    }
    return found;
  }

  @Override
  public String toString() {
    return path.toString();
  }
}
