package synod.spring;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.yaml.snakeyaml.Yaml;
import synod.client.config.ClientSettings;
import synod.node.config.FreePorts;
import synod.testsupport.Certificates;
import synod.testsupport.ChildProcesses;
import synod.testsupport.Repository;

/**
 * Runs the pods of the example's StatefulSet as processes, with the manifest's arguments, variables
 * and probes. Each pod has its own loopback address, and an empty data volume at every start.
 */
final class ExamplePods implements AutoCloseable {
  private static final int MAX_PODS = 5;
  private static final String TOKEN = "0123456789abcdef".repeat(4);
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  private final JsonNode statefulSet = manifest("StatefulSet");
  private final JsonNode container = statefulSet.at("/spec/template/spec/containers/0");
  private final Map<String, Integer> ports = new HashMap<>();
  private final ChildProcesses processes = new ChildProcesses();
  private final Path project;
  private final Path log;
  private final Certificates secret;

  ExamplePods(Path project) throws IOException {
    this.project = project;
    log = Files.createFile(project.resolve("pods.log"));
    List.of("25521", "8081", "8080").forEach(port -> ports.put(port, FreePorts.find(1).get(0)));
    Files.write(
        project.resolve("hosts"),
        IntStream.range(0, MAX_PODS).mapToObj(pod -> address(pod) + " " + host(pod)).toList());
    secret =
        Certificates.make(
            project.resolve("secret"),
            IntStream.range(0, MAX_PODS)
                .mapToObj(pod -> name(pod) + "=" + host(pod) + "," + address(pod))
                .toArray(String[]::new));
    Files.setPosixFilePermissions(
        Files.writeString(secret.directory().resolve("tokens"), "root " + TOKEN),
        PosixFilePermissions.fromString("r--r-----"));
  }

  /** Returns the object of the given kind from the manifest. */
  static JsonNode manifest(String kind) throws IOException {
    for (Object document :
        new Yaml().loadAll(Files.readString(Repository.path("examples/spring/kubernetes.yaml")))) {
      JsonNode object = new ObjectMapper().valueToTree(document);
      if (object.get("kind").asText().equals(kind)) {
        return object;
      }
    }
    throw new AssertionError("the manifest has no " + kind);
  }

  private String name(int pod) {
    return statefulSet.at("/metadata/name").asText() + "-" + pod;
  }

  private String host(int pod) {
    return name(pod) + "." + statefulSet.at("/spec/serviceName").asText();
  }

  private static String address(int pod) {
    return "127.0.0." + (10 + pod);
  }

  /** Returns the settings of a client outside the pods, which cannot resolve their names. */
  ClientSettings clientSettings() {
    ClientSettings.Builder settings = ClientSettings.builder().tls(secret.ca()).token(TOKEN);
    IntStream.range(0, MAX_PODS)
        .forEach(pod -> settings.node(name(pod), address(pod), ports.get("8081")));
    return settings.requestTimeout(Duration.ofSeconds(30)).build();
  }

  /** Starts a pod, with the manifest's member list extended to the given size. */
  void start(int pod, int members) throws IOException {
    List<String> arguments = new ArrayList<>();
    container.get("args").forEach(argument -> arguments.add(argument.asText()));
    for (int added = statefulSet.at("/spec/replicas").asInt(); added < members; added++) {
      arguments.add("--synod.replica.members.%s=%s:25521:8081".formatted(name(added), host(added)));
    }
    Map<String, Object> local = new HashMap<>(ports);
    local.put("$(POD_NAME)", name(pod));
    local.put("0.0.0.0", address(pod));
    local.put(
        container.at("/volumeMounts/0/mountPath").asText(),
        Files.createTempDirectory(project, "volume"));
    local.put(container.at("/volumeMounts/1/mountPath").asText(), secret.directory());
    Pattern replaced =
        Pattern.compile(String.join("|", local.keySet().stream().map(Pattern::quote).toList()));
    arguments.replaceAll(
        argument ->
            replaced.matcher(argument).replaceAll(match -> local.get(match.group()).toString()));
    arguments.addAll(
        0,
        ChildProcesses.java(
            "-Djdk.net.hosts.file=hosts",
            "-jar",
            "target/billing-1.jar",
            "--server.address=" + address(pod)));
    ProcessBuilder builder = new ProcessBuilder(arguments).directory(project.toFile());
    for (JsonNode variable : container.get("env")) {
      builder
          .environment()
          .put(variable.get("name").asText(), variable.path("value").asText(name(pod)));
    }
    processes.start(name(pod), builder, log);
  }

  /** Replaces the pods one at a time and waits only for readiness, as Kubernetes does. */
  void roll(int pods, int members) throws Exception {
    for (int pod = pods - 1; pod >= 0; pod--) {
      stop(pod);
      start(pod, members);
      awaitReady(pod);
    }
  }

  void stop(int pod) throws InterruptedException {
    assertThat(processes.stop(name(pod), TIMEOUT)).as("%s stops", name(pod)).isTrue();
  }

  void awaitReady(int... pods) throws Exception {
    Instant deadline = Instant.now().plus(TIMEOUT);
    for (int pod : pods) {
      for (String probe : List.of("startupProbe", "livenessProbe", "readinessProbe")) {
        while (!passes(pod, container.get(probe).get("httpGet"))) {
          assertThat(processes.isAlive(name(pod)) && Instant.now().isBefore(deadline))
              .as("%s passes its %s; see %s", name(pod), probe, log)
              .isTrue();
          Thread.sleep(200);
        }
      }
    }
  }

  private boolean passes(int pod, JsonNode probe) {
    String url =
        "http://"
            + address(pod)
            + ":"
            + ports.get(probe.get("port").asText())
            + probe.get("path").asText();
    try {
      HttpURLConnection connection = (HttpURLConnection) URI.create(url).toURL().openConnection();
      connection.setReadTimeout(5000);
      connection.getInputStream().close();
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  String log() throws IOException {
    return Files.readString(log);
  }

  @Override
  public void close() {
    processes.close();
  }
}
