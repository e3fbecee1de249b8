package synod.bench.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.xml.parsers.DocumentBuilderFactory;
import org.w3c.dom.Document;
import org.w3c.dom.NodeList;

/**
 * The SVG that scripts/plot draws from a result file. Tests that use this class are skipped if
 * Python is not installed.
 */
final class Drawing {
  private final String svg;
  private final Document document;

  private Drawing(String svg) throws Exception {
    this.svg = svg;
    this.document =
        DocumentBuilderFactory.newInstance()
            .newDocumentBuilder()
            .parse(new ByteArrayInputStream(svg.getBytes(StandardCharsets.UTF_8)));
  }

  static Drawing of(Report report, Path directory) throws Exception {
    Path results = directory.resolve("drawn.json");
    report.writeJson(results);
    assumeTrue(hasPython(), "there is no python3 here: scripts/plot isn't tested");
    Process script =
        new ProcessBuilder("scripts/plot", results.toString()).redirectErrorStream(true).start();
    String svg = new String(script.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(script.waitFor()).as(svg).isZero();
    assertThat(svg).doesNotContain("nan", "inf", "None");
    return new Drawing(svg);
  }

  private static boolean hasPython() throws InterruptedException {
    try {
      return new ProcessBuilder("python3", "--version").start().waitFor() == 0;
    } catch (IOException missing) {
      return false;
    }
  }

  String svg() {
    return svg;
  }

  int count(String element) {
    return document.getElementsByTagName(element).getLength();
  }

  List<String> texts() {
    List<String> texts = new ArrayList<>();
    NodeList nodes = document.getElementsByTagName("text");
    for (int i = 0; i < nodes.getLength(); i++) {
      texts.add(nodes.item(i).getTextContent());
    }
    return texts;
  }
}
