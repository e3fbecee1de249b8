package synod.cli;

import static synod.cli.FakeNode.answered;
import static synod.cli.FakeNode.written;
import static synod.cli.io.Text.utf8;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import synod.cli.FakeNode.Received;
import synod.cli.FakeNode.Reply;
import synod.cli.io.Streams;
import synod.model.KeyValue;
import synod.model.internal.Query;
import synod.model.internal.Result;
import synod.model.request.Outcome;

/** Runs a command against fake nodes, and keeps what it prints. */
public abstract class CommandFixture {
  protected static final Reply APPLIED = Reply.json(200, "{\"revision\":7,\"deleted\":1}");
  protected static final Outcome STORED = written(new Result.Applied(7, 2, null));

  protected final List<FakeNode> nodes = new ArrayList<>();
  protected final ByteArrayOutputStream out = new ByteArrayOutputStream();
  protected final StringWriter err = new StringWriter();
  public byte[] in = {};
  public Streams.Format format = Streams.Format.RAW;

  @TempDir protected Path directory;

  @AfterEach
  void close() {
    nodes.forEach(FakeNode::close);
  }

  protected FakeNode node(Function<Received, Reply> answer) {
    FakeNode node = new FakeNode(answer);
    nodes.add(node);
    return node;
  }

  protected FakeNode gateway(Outcome outcome) {
    FakeNode node = FakeNode.gateway(operation -> outcome);
    nodes.add(node);
    return node;
  }

  protected FakeNode gatewayWith(byte[] value) {
    return gateway(answered(new Query.KeyAnswer(new KeyValue(utf8("k"), value, 1, 3, 2, 0), 9)));
  }

  protected FakeNode node(Reply reply) {
    return node(request -> reply);
  }

  /** Runs a command against the test's nodes. */
  protected int run(String... arguments) {
    List<String> all = new ArrayList<>(List.of(arguments));
    int options = all.indexOf("--");
    all.addAll(
        options < 0 ? all.size() : options,
        List.of("--http", String.join(",", nodes.stream().map(FakeNode::address).toList())));
    return runAsIs(all.toArray(String[]::new));
  }

  protected int runAsIs(String... arguments) {
    return Main.commandLineFor(new Streams(new ByteArrayInputStream(in), out, format), arguments)
        .setErr(new PrintWriter(err))
        .execute(arguments);
  }

  protected String printed() {
    return out.toString(StandardCharsets.UTF_8).replace(System.lineSeparator(), "\n");
  }

  /** Returns each error on one line, together with its advice. */
  protected String complaint() {
    return err.toString().replace(System.lineSeparator(), "\n").replace("\n  ", " ");
  }

  protected static String closedAddress() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return "127.0.0.1:" + socket.getLocalPort();
    }
  }
}
