package synod.cli.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import synod.cli.etcd.EtcdFlags;
import synod.cli.io.CommandFailedException;
import synod.node.config.ConfigReader;
import synod.node.config.Exposure;
import synod.testsupport.Repository;

/** Tests the flags that the default command of the container image passes. It opens no port. */
@DisabledOnOs(OS.WINDOWS)
class ImageCommandIT {
  @TempDir Path directory;

  private Exposure prepare(Map<String, String> variables) throws IOException {
    String dockerfile = Files.readString(Repository.path("Dockerfile"));
    String json = dockerfile.substring(dockerfile.indexOf("\nCMD ") + "\nCMD ".length());
    ProcessBuilder shell =
        new ProcessBuilder(
            new ObjectMapper().readValue(json.replace("exec etcd", "echo"), String[].class));
    Map<String, String> environment = new HashMap<>(variables);
    environment.put("ETCD_DATA_DIR", directory.resolve("data").toString());
    shell.environment().putAll(environment);
    String flags = new String(shell.start().getInputStream().readAllBytes(), UTF_8).strip();
    EtcdSettings settings =
        new EtcdSettings(EtcdFlags.read(List.of(flags.split(" ")), environment));
    return ConfigReader.read(settings.prepareStart(), "default").security().exposure();
  }

  @Test
  void theCommandRefusesToStartAndNamesTheSwitch() {
    assertThatThrownBy(() -> prepare(Map.of()))
        .isInstanceOf(CommandFailedException.class)
        .hasMessageContainingAll("http://0.0.0.0:2379", "ETCD_ALLOW_INSECURE=true");
  }

  @Test
  void tlsAloneIsNotEnough() {
    assertThatThrownBy(
            () ->
                prepare(
                    Map.of(
                        "ETCD_AUTO_TLS",
                        "true",
                        "ETCD_LISTEN_CLIENT_URLS",
                        "https://0.0.0.0:2379",
                        "ETCD_ADVERTISE_CLIENT_URLS",
                        "https://localhost:2379")))
        .hasMessageContaining("full access at https://0.0.0.0:2379");
  }

  @Test
  void withTheSwitchTheNodeKnowsThatItIsOpen() throws IOException {
    assertThat(prepare(Map.of("ETCD_ALLOW_INSECURE", "true")).anonymous())
        .containsExactly("http://0.0.0.0:2379");
  }

  @Test
  void aNodeThatNobodyElseCanReachNeedsNoSwitch() throws IOException {
    assertThat(
            prepare(
                Map.of(
                    "ETCD_LISTEN_CLIENT_URLS",
                    "http://127.0.0.1:2379",
                    "ETCD_LISTEN_METRICS_URLS",
                    "http://0.0.0.0:2381")))
        .isEqualTo(Exposure.NONE);
  }
}
