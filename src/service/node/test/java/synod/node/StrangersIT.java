package synod.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import synod.model.bytes.ByteWriter;
import synod.testsupport.Programs;

/**
 * Tests a node that receives arbitrary bytes on its Akka port and its peer port, to which anyone
 * can connect without TLS.
 */
@Timeout(120)
class StrangersIT {
  @TempDir Path temporary;

  @Test
  void aNodeSurvivesArbitraryInputAndItsPeersCanConnect() throws Exception {
    Process process = Programs.start(Victim.class, temporary.toString());
    try {
      List<String> lines = process.inputReader().lines().toList();
      assertThat(lines)
          .containsSubsequence(
              "bore an endless frame",
              "bore impossible lengths",
              "bore garbage",
              "bore frames of garbage",
              "bore an endless frame",
              "bore impossible lengths",
              "bore garbage",
              "bore frames of garbage",
              "bore half-sent frames",
              "bore a nested message",
              "a peer serves");
    } finally {
      process.destroyForcibly().waitFor();
    }
  }

  static final class Victim {
    private static final int LONGEST = 128 << 10;
    private static final int HALF_SENT = 1_000;

    private static final Random RANDOM = new Random(1);

    private static TestCluster cluster;
    private static int puts;

    public static void main(String[] arguments) {
      try {
        meetStrangers(arguments);
      } catch (Exception e) {
        e.printStackTrace();
      } finally {
        // A node that was damaged by the test may fail to stop.
        Runtime.getRuntime().halt(0);
      }
    }

    private static void meetStrangers(String[] arguments) throws Exception {
      cluster = new TestCluster(Path.of(arguments[0]), 2, 1, TestCluster.AKKA);
      int akkaPort =
          TestFacts.actors(cluster.start("n1").api()).system().address().getPort().orElseThrow();
      int peerPort = cluster.config("n1").self().peerPort();
      TestCluster.await(() -> cluster.status("n1").ready(), "n1 serves");
      sendGarbage(akkaPort);
      sendGarbage(peerPort);
      List<Socket> open = sendHalfFrames(peerPort, HALF_SENT);

      cluster.start("n2");
      TestCluster.await(() -> cluster.status("n2").ready(), "n2 serves");
      cluster.awaitRoute("n2", "n1");
      expectEnd(send(akkaPort, nestedMessage()));
      expectService("a nested message");
      cluster.put("n2", "key", "of a peer");
      if ("of a peer".equals(cluster.get("n2", "key"))) {
        System.out.println("a peer serves");
      }
      for (Socket socket : open) {
        socket.close();
      }
    }

    private static void sendGarbage(int port) throws IOException {
      expectEnd(send(port, frame(2, Integer.MAX_VALUE, 0)));
      expectService("an endless frame");

      for (int length : new int[] {Integer.MIN_VALUE, -4, -1, LONGEST + 1}) {
        expectEnd(send(port, frame(2, length, 1)));
      }
      expectService("impossible lengths");

      send(port, "GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
      send(port, garbage(100_000));
      expectService("garbage");

      for (int stream = 0; stream < 5; stream++) {
        send(port, frame(stream, 500, 500));
      }
      expectService("frames of garbage");
    }

    private static List<Socket> sendHalfFrames(int port, int count) throws IOException {
      List<Socket> open = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        open.add(send(port, frame(1 + i % 2, LONGEST, LONGEST - 1)));
      }
      expectService("half-sent frames");
      return open;
    }

    private static void expectService(String after) {
      String value = "value " + puts++;
      cluster.put("n1", "key", value);
      if (value.equals(cluster.get("n1", "key"))) {
        System.out.println("bore " + after);
      }
    }

    private static void expectEnd(Socket socket) throws IOException {
      socket.setSoTimeout(20_000);
      try {
        if (socket.getInputStream().read() >= 0) {
          throw new IllegalStateException("a stranger got an answer");
        }
      } catch (SocketException reset) {
        // A reset also means that the connection was closed.
      }
    }

    /** Returns the first bytes of a connection: Akka's connection header and one frame. */
    private static byte[] frame(int stream, int length, int sent) {
      return ByteBuffer.allocate(9 + sent)
          .order(ByteOrder.LITTLE_ENDIAN)
          .put("AKKA".getBytes(StandardCharsets.US_ASCII))
          .put((byte) stream)
          .putInt(length)
          .put(garbage(sent))
          .array();
    }

    /** Returns a valid frame whose nested optional values overflow the stack of Akka's decoder. */
    private static byte[] nestedMessage() {
      byte[] message = new byte[0];
      while (message.length < LONGEST - 100) {
        // Akka's Payload: the enclosed message, the serializer 16 and the manifest C, for Option.
        ByteWriter to = new ByteWriter().oneByte(0x0a).varint(message.length).raw(message);
        message = to.raw(new byte[] {0x10, 16, 0x22, 1, 'C'}).toBytes();
      }
      byte[] header = new byte[35];
      header[12] = 16; // The serializer.
      header[32] = 1; // The manifest follows an empty sender and an empty recipient.
      header[34] = 'C';
      byte[] start = frame(2, header.length + message.length, 0);
      return new ByteWriter().raw(start).raw(header).raw(message).toBytes();
    }

    private static byte[] garbage(int length) {
      byte[] bytes = new byte[length];
      RANDOM.nextBytes(bytes);
      return bytes;
    }

    /** Sends the bytes on a new connection and leaves the connection open. */
    private static Socket send(int port, byte[] bytes) throws IOException {
      Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
      try {
        socket.getOutputStream().write(bytes);
      } catch (IOException e) {
        // The node has closed the connection.
      }
      return socket;
    }
  }
}
