package synod;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.xml.xpath.XPathExpressionException;
import javax.xml.xpath.XPathFactory;
import javax.xml.xpath.XPathNodes;
import org.junit.jupiter.api.Test;
import org.xml.sax.InputSource;
import synod.testsupport.Repository;

/**
 * Maven 4 installs a module's POM with its profiles, but without the parent's managed versions. A
 * dependency in a profile must therefore name its version, or the installed POM is invalid.
 */
class InstalledPomsTest {
  @Test
  void everyDependencyInAProfileNamesItsVersion() throws XPathExpressionException {
    List<String> modules = select(Repository.path("pom.xml"), "//*[name()='module']");
    String unversioned =
        "//*[name()='profile']/*/*[name()='dependency'][not(*[name()='version'])]/*[name()='artifactId']";

    assertThat(modules).isNotEmpty();
    for (String module : modules) {
      assertThat(select(Repository.path(module, "pom.xml"), unversioned)).as(module).isEmpty();
    }
  }

  private static List<String> select(Path pom, String query) throws XPathExpressionException {
    List<String> texts = new ArrayList<>();
    XPathFactory.newDefaultInstance()
        .newXPath()
        .evaluateExpression(query, new InputSource(pom.toUri().toString()), XPathNodes.class)
        .forEach(node -> texts.add(node.getTextContent()));
    return texts;
  }
}
