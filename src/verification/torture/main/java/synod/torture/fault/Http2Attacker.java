package synod.torture.fault;

import static java.util.Objects.requireNonNull;

import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameTypes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import synod.cli.local.LocalNode;
import synod.testsupport.RawHttp2;
import synod.torture.machine.Lab;

/**
 * One connection of a hostile client, which grants no window for responses unless a method says so.
 */
final class Http2Attacker {
  private static final int END_HEADERS = 4;
  private static final short INITIAL_WINDOW_SIZE = 4;

  private final Socket socket = new Socket();
  private volatile @Nullable RawHttp2 client;

  void connect(Lab lab, LocalNode node, int millis) throws IOException {
    client = new RawHttp2(lab.machines().connect(socket, Lab.clientAddress(node), millis, "h2"), 0);
  }

  private RawHttp2 client() {
    return requireNonNull(client);
  }

  private int open(String path) throws IOException, Http2Exception {
    return client().open("POST", path, "content-type", "application/grpc", "te", "trailers");
  }

  /** Sends what the windows of the only stream allow, and returns the new position. */
  private int send(byte[] bytes, int from, boolean ends) throws IOException {
    int to =
        Math.min(
            bytes.length,
            Http2CodecUtil.DEFAULT_WINDOW_SIZE
                + Math.min(client().granted(0), client().granted(1)));
    if (to > from) {
      client().send(1, Arrays.copyOfRange(bytes, from, to), ends && to == bytes.length);
    }
    return to;
  }

  /** Sends a gRPC request, and returns when the node has answered or reset the stream. */
  void call(String path, byte[] message) throws IOException, Http2Exception {
    open(path);
    byte[] body = RawHttp2.framed(message);
    int type = 0;
    for (int at = 0;
        type != Http2FrameTypes.HEADERS && type != Http2FrameTypes.RST_STREAM;
        type = client().read()) {
      at = send(body, at, true);
    }
  }

  /**
   * Opens a gRPC stream, sends it framed messages for as long as its window allows, and then reads
   * responses until no more arrive.
   */
  void stream(String path, byte[] messages) throws IOException, Http2Exception {
    open(path);
    for (int at = 0, before = -1; at > before; client().endings()) {
      before = at;
      at = send(messages, at, false);
    }
    for (int stream = 0; stream <= 1; stream++) {
      client()
          .frame(
              Http2FrameTypes.WINDOW_UPDATE,
              0,
              stream,
              ByteBuffer.allocate(4).putInt(1 << 30).array());
    }
    for (long before = -1; client().dataFrames() > before; client().endings()) {
      before = client().dataFrames();
    }
  }

  /** Sends the same gRPC request on many streams. The responses can never be sent. */
  void callMany(String path, byte[] message, int count) throws IOException, Http2Exception {
    for (int i = 0; i < count; i++) {
      client().send(open(path), RawHttp2.framed(message), true);
    }
    client().endings();
  }

  /** Changes the initial window many times. Each change affects every open stream. */
  void changeSettings(int count) throws IOException, Http2Exception {
    for (int i = 1; i <= count; i++) {
      client()
          .frame(
              Http2FrameTypes.SETTINGS,
              0,
              0,
              ByteBuffer.allocate(6).putShort(INITIAL_WINDOW_SIZE).putInt(i % 2).array());
    }
    client().endings();
  }

  /** Opens and resets streams whose few bytes of HPACK expand to kilobytes of headers. */
  void resetStreams(int count) throws IOException, Http2Exception {
    String getRoot = "\202\206\204";
    byte[] first = (getRoot + "@\1x~" + "v".repeat(126)).getBytes(StandardCharsets.ISO_8859_1);
    byte[] indexed = (getRoot + "\276".repeat(90)).getBytes(StandardCharsets.ISO_8859_1);
    for (int i = 0; i < count; i++) {
      client().frame(Http2FrameTypes.HEADERS, END_HEADERS, 2 * i + 1, i == 0 ? first : indexed);
      client().cancel(2 * i + 1);
    }
    client().endings();
  }

  /** Starts GET requests without finishing them, and returns when the node has read them all. */
  void openStreams(String path, int count) throws IOException, Http2Exception {
    for (int i = 0; i < count; i++) {
      client().open("GET", path, "content-type", "text/plain");
    }
    client().endings();
  }

  long sentBytes() {
    return client == null ? 0 : client().sentBytes();
  }

  void close() {
    try {
      socket.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
