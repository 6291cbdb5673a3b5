package io.holdfast.examples.documents;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPathConstants;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.api.Test;
import org.w3c.dom.NodeList;

/** A plain build leaves modules out, so a forgotten module would not be missed. */
class ModulesTest {

  private static final String MODULES_OF_CI =
      "(/project | //profile[id='ci' or id='boot-oldest' or id='boot-older'])/modules/module";

  /** A user's project, which the README's commands build. */
  private static final Path STANDALONE = Repository.ROOT.resolve("examples/small-service/pom.xml");

  @Test
  void everyModule_isBuiltByCi() throws Exception {
    List<Path> unbuilt = new ArrayList<>(Repository.files(Repository.ROOT, "pom.xml"));
    unbuilt.removeIf(file -> !file.endsWith("pom.xml")); // Such as a flattened POM.

    unbuilt.removeAll(withModules(Repository.ROOT.resolve("pom.xml")));

    assertThat(unbuilt).containsExactly(STANDALONE);
  }

  private static List<Path> withModules(Path pom) throws Exception {
    var project = DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(pom.toFile());
    NodeList modules =
        (NodeList)
            XPathFactory.newInstance()
                .newXPath()
                .evaluate(MODULES_OF_CI, project, XPathConstants.NODESET);
    List<Path> poms = new ArrayList<>(List.of(pom));
    for (int i = 0; i < modules.getLength(); i++) {
      poms.addAll(
          withModules(
              pom.resolveSibling(modules.item(i).getTextContent() + "/pom.xml").normalize()));
    }
    return poms;
  }
}
