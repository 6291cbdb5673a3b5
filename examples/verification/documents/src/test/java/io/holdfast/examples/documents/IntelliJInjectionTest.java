package io.holdfast.examples.documents;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.spring.DistributedLock;
import java.util.regex.Pattern;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;

/** The language injection for IntelliJ IDEA fits the annotation. The IDE itself is not run. */
class IntelliJInjectionTest {

  private static String textOf(String element) throws Exception {
    return DocumentBuilderFactory.newInstance()
        .newDocumentBuilder()
        .parse(Repository.ROOT.resolve("docs/intellij-injections.xml").toFile())
        .getElementsByTagName(element)
        .item(0)
        .getTextContent();
  }

  @Test
  void place_isTheKeyOfTheAnnotation() throws Exception {
    assertThat(textOf("place"))
        .contains('"' + DistributedLock.class.getMethod("key").getName() + '"')
        .contains('"' + DistributedLock.class.getName() + '"');
  }

  @Test
  void pattern_findsEachExpression_andNoText() throws Exception {
    Pattern expression = Pattern.compile(textOf("value-pattern"));

    assertThat(expression.matcher("#{#shop}/#{#order.lines.![sku]}").results())
        .map(found -> found.group(1))
        .containsExactly("#shop", "#order.lines.![sku]");
  }
}
