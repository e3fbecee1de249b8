package synod.server.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.ProtoUtils;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import synod.etcd.messages.LeaseKeepAliveRequest;
import synod.etcd.messages.WatchCreateRequest;
import synod.etcd.messages.WatchRequest;
import synod.platform.concurrent.Poll;
import synod.server.OneNode;

/** Tests that requests on an open stream keep the stream's token valid for new calls. */
@Timeout(60)
class TokenUseIT {
  private static final Duration TTL = Duration.ofSeconds(3);

  @TempDir private Path directory;
  private OneNode node;
  private ManagedChannel channel;

  @BeforeEach
  void start() {
    node = new OneNode(directory, "synod.security.user-token-ttl = " + TTL.toSeconds() + " s");
    channel = NettyChannelBuilder.forAddress("127.0.0.1", node.port()).usePlaintext().build();
    post("auth/user/add", "{'name':'root','password':'secret'}");
    post("auth/user/grant", "{'user':'root','role':'root'}");
    post("auth/enable", "{}");
  }

  @AfterEach
  void stop() {
    channel.shutdownNow();
    node.close();
  }

  @Test
  void renewalsAndWatchRequestsAreUsesOfTheToken() {
    String idle = login();
    String renewing = login();
    Runnable renew =
        open("Lease/LeaseKeepAlive", renewing, LeaseKeepAliveRequest.newBuilder().setID(7).build());
    String watching = login();
    Runnable watch =
        open(
            "Watch/Watch",
            watching,
            WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.getDefaultInstance())
                .build());
    renew.run();
    watch.run();

    Instant expired = Instant.now().plus(TTL).plusMillis(100);
    Poll.until(
        TTL.multipliedBy(2),
        Duration.ofMillis(50),
        () -> {
          renew.run();
          watch.run();
          return Instant.now().isAfter(expired);
        });

    assertThat(errorOfNewCall(idle)).contains("invalid auth token");
    assertThat(errorOfNewCall(renewing)).isEmpty();
    assertThat(errorOfNewCall(watching)).isEmpty();
  }

  /** Opens a stream, and returns a task that sends the request and waits for a response. */
  private Runnable open(String method, String token, Message request) {
    ClientCall<Message, Empty> call =
        channel.newCall(
            MethodDescriptor.newBuilder(
                    ProtoUtils.marshaller(request),
                    ProtoUtils.marshaller(Empty.getDefaultInstance()))
                .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                .setFullMethodName("etcdserverpb." + method)
                .build(),
            CallOptions.DEFAULT);
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
    BlockingQueue<Empty> responses = new LinkedBlockingQueue<>();
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(Empty response) {
            responses.add(response);
          }
        },
        headers);
    return () -> {
      call.request(1);
      call.sendMessage(request);
      assertThat(
              Poll.until(
                  Duration.ofSeconds(20), Duration.ofMillis(1), () -> responses.poll() != null))
          .isTrue();
    };
  }

  private String login() {
    return post("auth/authenticate", "{'name':'root','password':'secret'}").path("token").asText();
  }

  private String errorOfNewCall(String token) {
    return post("lease/leases", "{}", "Authorization", token).path("message").asText();
  }

  private JsonNode post(String call, String body, String... headers) {
    return OneNode.json(node.send("POST", "/v3/" + call, body.replace('\'', '"'), headers));
  }
}
