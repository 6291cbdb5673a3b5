package io.holdfast.examples.documents;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that links and file names in the documents are valid. */
class LinksTest {

  private static final Pattern LINK = Pattern.compile("]\\(([^): ]+)\\)");
  private static final Pattern REFERENCE = Pattern.compile("(?m)^\\[[^]]+]: ([^: ]+)$");

  /** A directory that exists only on one machine. */
  private static final Pattern MACHINE =
      Pattern.compile("(?m)(?<![\\w.])(/(?:home|root|tmp|work|opt|srv|mnt|Users)/\\S*)");

  private static final Pattern PAGE = Pattern.compile("\\b((?:[\\w-]+/)*docs/[\\w/-]+\\.md)");

  private static final Pattern TEST =
      Pattern.compile("`((?!X[SC])[A-Z]\\w*[a-z](?:Test|IT|Contract)(?:\\.\\w+)?)[.`]");

  @Test
  void links_leadToFilesAndHeadings() {
    List<String> dead = new ArrayList<>();
    for (Document document : Document.all()) {
      List<String> links = new ArrayList<>(document.find(LINK));
      links.addAll(document.find(REFERENCE));
      for (String link : links) {
        if (!leadsSomewhere(document, link)) {
          dead.add(document + ": " + link);
        }
      }
    }
    assertThat(dead).isEmpty();
  }

  private static boolean leadsSomewhere(Document document, String link) {
    String[] parts = link.split("#", 2);
    Path from = Repository.ROOT.resolve(document.path());
    Path target = parts[0].isEmpty() ? from : from.resolveSibling(parts[0]).normalize();
    if (!target.startsWith(Repository.ROOT) || !Files.exists(target)) {
      return false;
    }
    return parts.length == 1 || Document.of(target).anchors().contains(parts[1]);
  }

  @Test
  void documents_nameNoPathOfOneMachine() {
    assertThat(Document.all()).allSatisfy(one -> assertThat(one.find(MACHINE)).isEmpty());
  }

  @Test
  @Tag("ci")
  void comments_namePagesThatExist() {
    List<String> missing = new ArrayList<>();
    for (Path source : Repository.files(Repository.ROOT, ".java")) {
      for (String page : Document.of(source).find(PAGE)) {
        if (!Files.exists(Repository.ROOT.resolve(page))) {
          missing.add(source.getFileName() + ": " + page);
        }
      }
    }
    assertThat(missing).isEmpty();
  }

  @Test
  void documents_nameTestsThatExist() {
    List<Path> sources = Repository.files(Repository.ROOT, ".java");
    List<String> missing = new ArrayList<>();
    for (Document document : Document.all()) {
      for (String test : document.find(TEST)) {
        String[] parts = test.split("\\.", 2);
        boolean exists =
            sources.stream()
                .filter(source -> source.getFileName().toString().equals(parts[0] + ".java"))
                .anyMatch(source ->
                    parts.length == 1 || Repository.read(source).contains(" " + parts[1]));
        if (!exists) {
          missing.add(document + ": " + test);
        }
      }
    }
    assertThat(missing).isEmpty();
  }
}
