package synod.cli.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.cli.io.CommandFailedException;

class EtcdFlagsTest {
  private static final String PROGRESS = "watch-progress-notify-interval";

  @TempDir private Path directory;

  private static EtcdFlags flags(String arguments) {
    return EtcdFlags.read(List.of(arguments.split(" ")), Map.of());
  }

  private EtcdFlags file(String text) throws IOException {
    Path file = Files.writeString(directory.resolve("etcd.yml"), text);
    return EtcdFlags.read(
        List.of("--data-dir=replaced", "--discovery=replaced"),
        Map.of("ETCD_CONFIG_FILE", file.toString(), "ETCD_INITIAL_CLUSTER", "replaced"));
  }

  @Test
  void argumentsAndVariablesHaveGosSyntax() {
    EtcdFlags flags =
        EtcdFlags.read(
            List.of("-name", "a", "--quota-backend-bytes", "-1", "--client-cert-auth=0", "--debug"),
            Map.of(
                "ETCD_NAME", "overridden",
                "ETCD_EXPERIMENTAL_WATCH_PROGRESS_NOTIFY_INTERVAL", "1m0.5s",
                "ETCD_AUTO_TLS", "TRUE"));
    assertThat(flags.text("name")).contains("a");
    assertThat(flags.number("quota-backend-bytes")).contains(-1L);
    assertThat(flags.duration(PROGRESS)).contains(Duration.ofMillis(60_500));
    assertThat(flags.isOn("client-cert-auth")).isFalse();
    assertThat(flags.isOn("auto-tls")).isTrue();
    assertThat(flags.isOn("debug")).isTrue();
  }

  @ParameterizedTest
  @CsvSource({
    "0x10, 16",
    "010, 8",
    "0, 0",
    "8_589_934_592, 8589934592",
    "1e30, 9223372036854775807"
  })
  void numbersHaveGosSyntax(String text, long number) {
    assertThat(flags("--max-txn-ops=" + text).number("max-txn-ops")).contains(number);
  }

  @Test
  void theLogTakesLevelsInAnyCaseAndFilesAsUrls() {
    Path log = directory.resolve("log");
    assertThat(LogFlags.properties(flags("--log-level=WARN --log-outputs=file://" + log)))
        .isEqualTo(Map.of("synod.log.level", "warn", "synod.log.target", log.toString()));
  }

  @Test
  void whateverHasNoEffectIsReportedWithTheReason() {
    EtcdFlags flags =
        EtcdFlags.read(
            List.of("--unsafe-no-fsync", "--pre-vote", "--enable-v2=false", "--proxy=off"),
            Map.of("ETCD_NMAE", "a", "ETCD_STRICT_RECONFIG_CHECK", "false", "PATH", "/"));
    assertThat(flags.ignored())
        .containsExactly(
            "Ignoring --unsafe-no-fsync. Writes are always synced to disk.",
            "Ignoring --strict-reconfig-check. Membership changes are always checked.",
            "Ignoring ETCD_NMAE. etcd has no such settings.");
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      value = {
        "--nmae x | etcd has no flag --nmae; did you mean --name?",
        "--experimental-name x | etcd has no flag --experimental-name",
        "--name --debug | --name needs a value",
        "--debug true | \"true\" is not an etcd flag",
        "--auto-tls=maybe | --auto-tls: maybe must be true or false",
        "--discovery-srv a.lab | --discovery-srv is not supported. List the members in",
        "--proxy on | --proxy is not supported",
        "--config-file none.yml | none.yml cannot be read",
        "--log-level loud | --log-level: loud must be one of info, debug",
        "--log-outputs none/log | --log-outputs: cannot write to none"
      })
  void badFlagsAreExplained(String arguments, String message) {
    assertThatThrownBy(() -> LogFlags.properties(flags(arguments)))
        .isInstanceOf(CommandFailedException.class)
        .hasMessageContaining(message);
  }

  @Test
  void aYamlFileReplacesAllOtherFlags() throws IOException {
    EtcdFlags flags =
        file(
            """
            name: 'a # b'  # a comment
            data-dir:
            proxy: off
            quota-backend-bytes: 8.589934592e+09
            experimental-watch-progress-notify-interval: 5000000000
            log-outputs:
            - stderr
            - stdout
            cipher-suites: [
              A,
              B
            ]
            client-transport-security: &shared
              cert-file: both.crt
              client-cert-auth: yes
            peer-transport-security:
              <<: *shared
              allowed-cn: [a, b]
              colour: red
            socket-options:
            """);
    assertThat(flags.text("name")).contains("a # b");
    assertThat(flags.text("data-dir")).isEmpty();
    assertThat(flags.text("initial-cluster")).isEmpty();
    assertThat(flags.number("quota-backend-bytes")).contains(8L << 30);
    assertThat(flags.duration(PROGRESS)).contains(Duration.ofSeconds(5));
    assertThat(flags.list("cipher-suites")).containsExactly("A", "B");
    assertThat(flags.text("cert-file"))
        .contains("both.crt")
        .isEqualTo(flags.text("peer-cert-file"));
    assertThat(flags.isOn("client-cert-auth")).isTrue();
    assertThat(flags.list("peer-cert-allowed-cn")).containsExactly("a", "b");
    assertThat(flags.ignored()).singleElement().asString().contains("security.colour");
    assertThat(LogFlags.properties(flags))
        .isEqualTo(Map.of("synod.log.target", "System.err,System.out"));
  }

  @Test
  void aJsonFileMayBeIndentedWithTabs() throws IOException {
    EtcdFlags flags = file("{\n\t\"log-level\":\"fatal\",\n\t\"log-format\": \"console\"\n}");
    assertThat(LogFlags.properties(flags))
        .isEqualTo(Map.of("synod.log.level", "error", "synod.log.format", "console"));
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      value = {
        "name: a;data-dir: b: c | etcd.yml:2: mapping values are not allowed here",
        "name: a;data-dir: {b: c} | etcd.yml:2: expected a value",
        "ETCD_NAME=a | etcd.yml:1: expected settings like",
        "name: &a [*a] | etcd.yml:1: expected a value",
        "discovery-config:;  discovery-token: a | --discovery-token is not supported"
      })
  void badFilesAreExplained(String lines, String message) {
    assertThatThrownBy(() -> file(lines.replace(';', '\n')))
        .isInstanceOf(CommandFailedException.class)
        .hasMessageContaining(message);
  }
}
