package synod.cli.differential;

import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.ProtoUtils;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.locks.LockSupport;
import synod.cli.Main;
import synod.node.config.Ports;
import synod.testsupport.ChildProcesses;
import synod.testsupport.EtcdPrograms;
import synod.testsupport.Repository;

/** A server process that takes etcd's flags, with a client for gRPC and one for JSON. */
final class ComparedServer implements AutoCloseable {
  static final Duration TIMEOUT = Duration.ofSeconds(60);

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final HttpClient WEB =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  /** Requests are sent as bytes, so that they need not be well-formed. */
  private static final MethodDescriptor.Marshaller<byte[]> BYTES =
      new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(byte[] value) {
          return new ByteArrayInputStream(value);
        }

        @Override
        public byte[] parse(InputStream stream) {
          throw new UnsupportedOperationException("a client parses no requests");
        }
      };

  private final String name;

  private final String url;
  private final ChildProcesses processes = new ChildProcesses();
  private final ManagedChannel channel;

  /** The token that is sent with every request; empty for none. */
  String token = "";

  static ComparedServer etcd(Path directory) throws IOException {
    Path etcd = EtcdPrograms.find("etcd", directory);
    return new ComparedServer(
        "etcd", List.of(etcd.toString(), "--bcrypt-cost=4", "--unsafe-no-fsync"), directory);
  }

  /**
   * Starts Synod with the JVM flags that it ships with.
   *
   * @param launcher the path of scripts/etcd in another build; null to run the classes under test
   */
  static ComparedServer synod(String launcher, Path directory) throws IOException {
    List<String> command = new ArrayList<>();
    if (launcher == null) {
      command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
      command.addAll(
          List.of(
              "@" + Repository.path("scripts/node.jvmopts"),
              "-Xmx192m",
              "-XX:TieredStopAtLevel=1",
              "-cp"));
      command.addAll(List.of(System.getProperty("java.class.path"), Main.class.getName(), "etcd"));
    } else {
      command.add(launcher);
    }
    return new ComparedServer("Synod", command, directory);
  }

  private ComparedServer(String name, List<String> program, Path directory) throws IOException {
    this.name = name;

    Ports ports = Ports.free(1).get(0);
    url = "http://127.0.0.1:" + ports.client();
    String peer = "http://127.0.0.1:" + ports.peer();
    List<String> command = new ArrayList<>(program);
    command.addAll(
        List.of(
            "--name=a",
            "--data-dir=" + directory.resolve(name),
            "--listen-client-urls=" + url,
            "--advertise-client-urls=" + url,
            "--listen-peer-urls=" + peer,
            "--initial-advertise-peer-urls=" + peer,
            "--initial-cluster=a=" + peer));
    ProcessBuilder builder = new ProcessBuilder(command);
    // Both etcd and Synod would interpret ETCD_* environment variables as flags.
    builder.environment().keySet().removeIf(variable -> variable.startsWith("ETCD_"));
    processes.start(name, builder, directory.resolve(name + ".log"));
    channel =
        NettyChannelBuilder.forAddress("127.0.0.1", ports.client())
            .usePlaintext()
            .directExecutor()
            .maxInboundMessageSize(Integer.MAX_VALUE)
            .build();
  }

  void awaitReady() {
    long deadline = System.nanoTime() + 2 * TIMEOUT.toNanos();
    while (!post(Rpc.RANGE, Rpc.RANGE.request("key: 'a'")).has("header")) {
      assertThat(processes.isAlive(name) && System.nanoTime() - deadline < 0)
          .withFailMessage(() -> "no start: " + state())
          .isTrue();
      LockSupport.parkNanos(100_000_000);
    }
  }

  /**
   * Makes a gRPC call. Returns the first response, or the call's status if there is no response.
   */
  ObjectNode call(Rpc rpc, byte[] request) {
    try (OpenCall call = new OpenCall(rpc)) {
      call.send(request);
      call.halfClose();
      ObjectNode first = call.next();
      if (!first.has("code") && rpc != Rpc.WATCH) {
        ObjectNode status = call.next();
        return status.path("code").asText().equals("OK") ? first : status;
      }
      return first;
    }
  }

  ObjectNode call(Rpc rpc, Message request) {
    return call(rpc, request.toByteArray());
  }

  /** Returns the JSON gateway's first response, with the HTTP status if that isn't 200. */
  ObjectNode post(Rpc rpc, Message request) {
    HttpRequest.Builder post =
        HttpRequest.newBuilder(URI.create(url + "/v3/" + rpc.path))
            .timeout(TIMEOUT)
            .POST(HttpRequest.BodyPublishers.ofString(Rpc.json(request).toString()));
    if (!token.isEmpty()) {
      post.header("Authorization", token);
    }
    try {
      HttpResponse<InputStream> response =
          WEB.send(post.build(), HttpResponse.BodyHandlers.ofInputStream());
      try (InputStream stream = response.body()) {
        JsonNode first =
            rpc.method.isServerStreaming()
                ? JSON.readTree(stream)
                : JSON.readTree(stream.readAllBytes());
        ObjectNode body = first.isMissingNode() ? Rpc.NODES.objectNode() : (ObjectNode) first;
        return response.statusCode() == 200 ? body : body.put("http", response.statusCode());
      }
    } catch (IOException e) {
      return Rpc.NODES.objectNode().put("code", "no response").put("message", e.toString());
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  /** An open gRPC call. Its responses and its final status are collected in a queue. */
  final class OpenCall implements AutoCloseable {
    private final BlockingQueue<ObjectNode> received = new LinkedBlockingQueue<>();
    private final ClientCall<byte[], DynamicMessage> call;

    OpenCall(Rpc rpc) {
      DynamicMessage response = DynamicMessage.getDefaultInstance(rpc.method.getOutputType());
      call =
          channel.newCall(
              MethodDescriptor.newBuilder(BYTES, ProtoUtils.marshaller(response))
                  .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                  .setFullMethodName(
                      rpc.method.getService().getFullName() + "/" + rpc.method.getName())
                  .build(),
              CallOptions.DEFAULT);
      Metadata headers = new Metadata();
      if (!token.isEmpty()) {
        headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
      }
      call.start(
          new ClientCall.Listener<>() {
            @Override
            public void onMessage(DynamicMessage message) {
              received.add(Rpc.json(message));
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
              ObjectNode end = Rpc.NODES.objectNode().put("code", status.getCode().name());
              received.add(end.put("message", status.getDescription()));
            }
          },
          headers);
      call.request(Integer.MAX_VALUE);
    }

    void send(byte[] request) {
      call.sendMessage(request);
    }

    void halfClose() {
      call.halfClose();
    }

    ObjectNode next() {
      ObjectNode next = poll(TIMEOUT);
      return next == null ? Rpc.NODES.objectNode().put("code", "no response") : next;
    }

    /** Returns null if nothing arrives in time. */
    ObjectNode poll(Duration timeout) {
      try {
        return received.poll(timeout.toNanos(), NANOSECONDS);
      } catch (InterruptedException e) {
        throw new IllegalStateException(e);
      }
    }

    @Override
    public void close() {
      call.cancel("the test is done with this call", null);
    }
  }

  boolean isAlive() {
    return processes.isAlive(name);
  }

  /**
   * Returns the state of the process and the last lines of its log, for use in failure messages.
   */
  String state() {
    return processes.describe(name);
  }

  @Override
  public void close() {
    channel.shutdownNow();
    processes.close();
  }
}
