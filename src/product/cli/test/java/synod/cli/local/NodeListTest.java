package synod.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.node.config.ConfigurationException;

class NodeListTest {
  @TempDir private Path directory;
  private LocalFiles files;

  @BeforeEach
  void writeFiles() throws IOException {
    files = new LocalFiles(directory);
    Files.writeString(files.settings(), "");
    Files.writeString(
        files.cluster(),
        """
        synod.cluster {
          name = mine # a remark
          seed-nodes = [a]
          nodes = [
            { name = a, host = 127.0.0.1, peer-port = 1001, client-port = 2001 }
            { name = b, host = 127.0.0.1, peer-port = 1002, client-port = 2002, akka-port = 3002 }
          ]
        }
        """);
  }

  private NodeList list() {
    return NodeList.of(LocalCluster.open(directory, NodeLauncher.REAL));
  }

  @Test
  void editsKeepTheOtherSettingsAndLeaveASeedNode() {
    list().with("c", Map.of("host", "127.0.0.1", "peer-port", 1003, "client-port", 2003)).save();
    list().with("b", Map.of("peer-port", 1004)).save();
    list().without(List.of("a")).save();

    assertThat(files.cluster())
        .hasContent(
            """
            synod.cluster {
              name = mine # a remark
              seed-nodes = [b, c]
              nodes = [
                { name = b, host = 127.0.0.1, peer-port = 1004, akka-port = 3002, client-port = 2002 }
                { name = c, host = "127.0.0.1", peer-port = 1003, client-port = 2003 }
              ]
            }
            """);
  }

  @Test
  void anInvalidListIsRefusedBeforeItCanBeSaved() {
    assertThatThrownBy(() -> list().with("b", Map.of("peer-port", 1001)))
        .isInstanceOf(ConfigurationException.class);
    assertThatThrownBy(() -> list().with("../c", Map.of("host", "127.0.0.1")))
        .isInstanceOf(ConfigurationException.class);
    assertThatThrownBy(() -> list().without(List.of("a", "b")))
        .isInstanceOf(ConfigurationException.class);
  }
}
