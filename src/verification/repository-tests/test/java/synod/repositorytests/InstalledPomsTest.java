package synod.repositorytests;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import javax.xml.xpath.XPathExpressionException;
import org.junit.jupiter.api.Test;
import synod.testsupport.Repository;

/**
 * Maven 4 installs a module's POM with its profiles, but without the parent's managed versions. A
 * dependency in a profile must therefore name its version, or the installed POM is invalid.
 */
class InstalledPomsTest {
  @Test
  void everyDependencyInAProfileNamesItsVersion() throws XPathExpressionException {
    List<String> modules = Poms.select(Repository.path("pom.xml"), "//*[name()='module']");
    String unversioned =
        "//*[name()='profile']/*/*[name()='dependency'][not(*[name()='version'])]/*[name()='artifactId']";

    assertThat(modules).isNotEmpty();
    for (String module : modules) {
      assertThat(Poms.select(Repository.path(module, "pom.xml"), unversioned)).as(module).isEmpty();
    }
  }
}
