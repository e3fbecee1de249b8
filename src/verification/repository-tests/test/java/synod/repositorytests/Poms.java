package synod.repositorytests;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.xml.xpath.XPathExpressionException;
import javax.xml.xpath.XPathFactory;
import javax.xml.xpath.XPathNodes;
import org.xml.sax.InputSource;

/** Reads Maven's project files. */
final class Poms {
  private Poms() {}

  /** Returns the texts of the elements that an XPath query selects. */
  static List<String> select(Path pom, String query) throws XPathExpressionException {
    List<String> texts = new ArrayList<>();
    XPathFactory.newDefaultInstance()
        .newXPath()
        .evaluateExpression(query, new InputSource(pom.toUri().toString()), XPathNodes.class)
        .forEach(node -> texts.add(node.getTextContent()));
    return texts;
  }
}
