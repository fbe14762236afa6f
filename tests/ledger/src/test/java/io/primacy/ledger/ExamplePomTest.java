package io.primacy.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.util.ArrayList;
import java.util.List;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPathFactory;
import javax.xml.xpath.XPathNodes;
import org.junit.jupiter.api.Test;

/** The POM that users copy describes the same application that this module tests. */
final class ExamplePomTest {

  private static final File EXAMPLE = new File("../../examples/spring-boot/pom.xml");
  private static final File ROOT = new File("../../pom.xml");
  private static final File TESTED = new File("pom.xml");

  @Test
  void hasTheSameVersions() throws Exception {
    assertThat(values(EXAMPLE, "parent/version"))
        .isEqualTo(values(ROOT, "properties/spring-boot.version"));
    assertThat(values(EXAMPLE, "properties/primacy.version"))
        .isEqualTo(values(TESTED, "parent/version"));
  }

  @Test
  void hasTheSameDependencies() throws Exception {
    String atRunTime = "dependencies/dependency[not(scope) or scope = 'runtime']/artifactId";
    assertThat(values(EXAMPLE, atRunTime)).isEqualTo(values(TESTED, atRunTime));
  }

  private static List<String> values(File pom, String path) throws Exception {
    var document = DocumentBuilderFactory.newDefaultInstance().newDocumentBuilder().parse(pom);
    List<String> values = new ArrayList<>();
    XPathFactory.newDefaultInstance()
        .newXPath()
        .evaluateExpression("/project/" + path, document, XPathNodes.class)
        .forEach(node -> values.add(node.getTextContent()));
    assertThat(values).as(path + " in " + pom).isNotEmpty();
    return values;
  }
}
