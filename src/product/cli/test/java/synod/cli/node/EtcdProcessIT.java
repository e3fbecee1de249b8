package synod.cli.node;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.cli.Main;
import synod.node.config.Ports;

/** What a supervisor such as systemd sees of a process that was started with etcd's flags. */
@EnabledOnOs(OS.LINUX)
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class EtcdProcessIT {
  private static final int SOL_SOCKET = 1;
  private static final int SO_PASSCRED = 16;

  private record Datagram(String text, long sender) {}

  private final Arena arena = Arena.ofAuto();
  private final List<Process> processes = new ArrayList<>();
  @TempDir private Path directory;

  private int socket;

  @BeforeEach
  void open() throws IOException {
    socket = Systemd.call("socket", (int) Systemd.AF_UNIX, Systemd.SOCK_DGRAM, 0);
  }

  @AfterEach
  void stop() throws IOException {
    processes.forEach(process -> process.destroyForcibly().onExit().join());
    Systemd.call("close", socket);
  }

  private void listen(String name) throws IOException {
    byte[] address = Systemd.address(name);
    MemorySegment on = arena.allocateFrom(JAVA_INT, 1);
    Systemd.call("setsockopt", socket, SOL_SOCKET, SO_PASSCRED, on, Integer.BYTES);
    Systemd.call("bind", socket, arena.allocateFrom(JAVA_BYTE, address), address.length);
  }

  /** The layouts are those of iovec, msghdr and cmsghdr on 64-bit Linux. */
  private Datagram receive() throws IOException {
    try (Arena call = Arena.ofConfined()) {
      MemorySegment data = call.allocate(64);
      MemorySegment control = call.allocate(32, Long.BYTES);
      MemorySegment vector = call.allocateFrom(JAVA_LONG, data.address(), data.byteSize());
      MemorySegment header =
          call.allocateFrom(
              JAVA_LONG, 0, 0, vector.address(), 1, control.address(), control.byteSize(), 0);
      int length = Systemd.call("recvmsg", socket, header, 0);
      String text = new String(data.asSlice(0, length).toArray(JAVA_BYTE), US_ASCII);
      return new Datagram(text, control.get(JAVA_INT, 16));
    }
  }

  @Test
  void aMissingSocketIsAFailure() {
    assertThatIOException()
        .isThrownBy(() -> Systemd.send(directory.resolve("missing").toString(), "READY=1"))
        .withMessage("No such file or directory");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "@"})
  void socketsMayBeFilesOrAbstract(String prefix) throws IOException {
    String name = prefix + directory.resolve("notify");
    listen(name);
    Systemd.send(name, "READY=1");
    assertThat(receive().text()).isEqualTo("READY=1");
    assertThat(directory.resolve("notify").toFile().exists()).isEqualTo(prefix.isEmpty());
  }

  private Process start(String name, Ports ports, String members) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                Main.class.getName(),
                "etcd",
                "--name=" + name,
                // As with etcd, missing parents are created.
                "--data-dir=" + directory.resolve("missing").resolve(name),
                "--listen-client-urls=http://127.0.0.1:" + ports.client(),
                "--listen-peer-urls=http://127.0.0.1:" + ports.peer(),
                "--initial-cluster=" + members)
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve(name + ".log").toFile());
    builder
        .environment()
        .putAll(
            Map.of(
                "CLASSPATH",
                System.getProperty("java.class.path"),
                "NOTIFY_SOCKET",
                "@" + directory));
    Process process = builder.start();
    processes.add(process);
    return process;
  }

  private static String post(Ports ports, String path, String body) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + ports.client() + path))
            .POST(HttpRequest.BodyPublishers.ofString(body))
            .build();
    HttpResponse<String> response =
        HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return response.body();
  }

  @Test
  void aRefusalNamesTheFlagAndNotTheSetting() throws Exception {
    Process refused =
        start("a", Ports.free(1).getFirst(), "a=http://127.0.0.1:1,b=http://127.0.0.1:1");

    assertThat(refused.waitFor()).isEqualTo(2);
    assertThat(directory.resolve("a.log"))
        .content()
        .contains("--initial-cluster: ")
        .doesNotContain("synod.cluster");
  }

  @Test
  void theMainProcessReportsReadinessAndExitsAfterItsRemoval() throws Exception {
    listen("@" + directory);
    List<Ports> ports = Ports.free(2);
    String members =
        "a=http://127.0.0.1:%d,b=http://127.0.0.1:%d"
            .formatted(ports.get(0).peer(), ports.get(1).peer());
    Process a = start("a", ports.get(0), members);
    Process b = start("b", ports.get(1), members);
    assertThat(List.of(receive(), receive()))
        .containsExactlyInAnyOrder(
            new Datagram("READY=1", a.pid()), new Datagram("READY=1", b.pid()));

    String status = post(ports.get(1), "/v3/maintenance/status", "{}");
    String id = new ObjectMapper().readTree(status).at("/header/member_id").asText();
    post(ports.get(0), "/v3/cluster/member/remove", "{\"ID\":\"" + id + "\"}");

    assertThat(b.waitFor(30, TimeUnit.SECONDS)).as("b has exited").isTrue();
    assertThat(b.exitValue()).isZero();
    assertThat(directory.resolve("b.log")).content().contains("has been removed from the cluster");
    post(ports.get(0), "/v3/kv/put", "{\"key\":\"aw==\"}");
  }
}
