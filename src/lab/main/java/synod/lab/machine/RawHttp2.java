package synod.lab.machine;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import synod.cli.local.LocalNode;

/**
 * A minimal HTTP/2 client for {@code HostileFaults}, whose abusive requests cannot be sent with
 * standard libraries. Only one thread may send, but any thread may close the connection.
 */
public final class RawHttp2 {
  private static final int DATA = 0;
  private static final int HEADERS = 1;
  private static final int RESET = 3;
  private static final int SETTINGS = 4;
  private static final int PING = 6;
  private static final int WINDOW_UPDATE = 8;
  private static final int END_STREAM_OR_ACK = 1;
  private static final int END_HEADERS = 4;
  private static final int CANCEL = 8;
  private static final short INITIAL_WINDOW_SIZE = 4;
  private static final int DEFAULT_WINDOW = 65_535;
  private static final int MAX_FRAME_BYTES = 16_384;

  private final Socket socket = new Socket();
  private final AtomicLong sent = new AtomicLong();

  /** The flow-control windows of the connection and of stream 1, in bytes. */
  private final int[] windows = {DEFAULT_WINDOW, DEFAULT_WINDOW};

  private long dataFrames;
  private DataInputStream in = new DataInputStream(InputStream.nullInputStream());
  private DataOutputStream out = new DataOutputStream(OutputStream.nullOutputStream());

  /**
   * Connects to the node's etcd port and advertises a zero flow-control window, so that the node
   * cannot send a response body.
   */
  public void connect(Lab lab, LocalNode node, int millis) throws IOException {
    Socket client = lab.machines().connect(socket, Lab.etcdAddress(node), millis, "h2");
    in = new DataInputStream(new BufferedInputStream(client.getInputStream()));
    out = new DataOutputStream(new BufferedOutputStream(client.getOutputStream()));
    out.writeBytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
    write(SETTINGS, 0, 0, ByteBuffer.allocate(6).putShort(INITIAL_WINDOW_SIZE).array());
    readUntil(SETTINGS);
    write(SETTINGS, END_STREAM_OR_ACK, 0, new byte[0]);
  }

  /** Sends a gRPC request, and returns when the node has answered or reset the stream. */
  public void call(String path, byte[] message) throws IOException {
    write(HEADERS, END_HEADERS, 1, headers("POST", path, "application/grpc"));
    byte[] body = framed(message);
    int at = 0;
    while (true) {
      int size = Math.min(Math.min(body.length - at, MAX_FRAME_BYTES), window());
      if (size > 0) {
        write(
            DATA,
            at + size == body.length ? END_STREAM_OR_ACK : 0,
            1,
            Arrays.copyOfRange(body, at, at + size));
        at += size;
        windows[0] -= size;
        windows[1] -= size;
      } else if (List.of(HEADERS, RESET).contains(read())) {
        return;
      }
    }
  }

  /** Prefixes a message as gRPC requires. */
  public static byte[] framed(byte[] message) {
    return ByteBuffer.allocate(5 + message.length)
        .put((byte) 0)
        .putInt(message.length)
        .put(message)
        .array();
  }

  /**
   * Opens a gRPC stream, sends it framed messages for as long as its window allows, and then reads
   * responses until no more arrive.
   */
  public void stream(String path, byte[] messages) throws IOException {
    write(HEADERS, END_HEADERS, 1, headers("POST", path, "application/grpc"));
    for (int at = 0; at < messages.length && hasWindow(); ) {
      int size = Math.min(Math.min(messages.length - at, MAX_FRAME_BYTES), window());
      write(DATA, 0, 1, Arrays.copyOfRange(messages, at, at + size));
      at += size;
      windows[0] -= size;
      windows[1] -= size;
    }
    write(WINDOW_UPDATE, 0, 0, number(1 << 30));
    write(WINDOW_UPDATE, 0, 1, number(1 << 30));
    long before;
    do {
      before = dataFrames;
      awaitProcessing();
      awaitProcessing();
    } while (dataFrames > before);
  }

  private int window() {
    return Math.min(windows[0], windows[1]);
  }

  private boolean hasWindow() throws IOException {
    if (window() == 0) {
      awaitProcessing();
      awaitProcessing(); // The reply to a ping may overtake a window update.
    }
    return window() > 0;
  }

  /** Sends the same gRPC request on many streams. The responses can never be sent. */
  public void callMany(String path, byte[] message, int count) throws IOException {
    byte[] headers = headers("POST", path, "application/grpc");
    for (int i = 0; i < count; i++) {
      write(HEADERS, END_HEADERS, 2 * i + 1, headers);
      write(DATA, END_STREAM_OR_ACK, 2 * i + 1, framed(message));
    }
    awaitProcessing();
  }

  /** Changes the initial window many times. Each change affects every open stream. */
  public void changeSettings(int count) throws IOException {
    for (int i = 1; i <= count; i++) {
      write(
          SETTINGS,
          0,
          0,
          ByteBuffer.allocate(6).putShort(INITIAL_WINDOW_SIZE).putInt(i % 2).array());
    }
    awaitProcessing();
  }

  /** Opens and resets streams whose few bytes of HPACK expand to kilobytes of headers. */
  public void resetStreams(int count) throws IOException {
    String getRoot = "\202\206\204";
    byte[] first = (getRoot + "@\1x~" + "v".repeat(126)).getBytes(StandardCharsets.ISO_8859_1);
    byte[] indexed = (getRoot + "\276".repeat(90)).getBytes(StandardCharsets.ISO_8859_1);
    for (int i = 0; i < count; i++) {
      write(HEADERS, END_HEADERS, 2 * i + 1, i == 0 ? first : indexed);
      write(RESET, 0, 2 * i + 1, number(CANCEL));
    }
    awaitProcessing();
  }

  private static byte[] number(int value) {
    return ByteBuffer.allocate(4).putInt(value).array();
  }

  /** Starts GET requests without finishing them, and returns when the node has read them all. */
  public void openStreams(String path, int count) throws IOException {
    byte[] headers = headers("GET", path, "text/plain");
    for (int i = 0; i < count; i++) {
      write(HEADERS, END_HEADERS, 2 * i + 1, headers);
    }
    awaitProcessing();
  }

  private void awaitProcessing() throws IOException {
    write(PING, 0, 0, new byte[8]);
    readUntil(PING);
  }

  private static byte[] headers(String method, String path, String type) {
    String block =
        header(":method", method)
            + header(":scheme", "http")
            + header(":path", path)
            + header(":authority", "127.0.0.1")
            + header("content-type", type)
            + header("te", "trailers");
    return block.getBytes(StandardCharsets.US_ASCII);
  }

  /**
   * Encodes a header as an HPACK literal. The name and the value must each be shorter than 127
   * bytes.
   */
  private static String header(String name, String value) {
    return "\0" + (char) name.length() + name + (char) value.length() + value;
  }

  private void write(int type, int flags, int stream, byte[] payload) throws IOException {
    out.writeInt(payload.length << 8 | type);
    out.writeByte(flags);
    out.writeInt(stream);
    out.write(payload);
    sent.addAndGet(payload.length);
  }

  private void readUntil(int type) throws IOException {
    int last;
    do {
      last = read();
    } while (last != type);
  }

  /** Reads a frame, updates the flow-control windows, and returns the frame's type. */
  private int read() throws IOException {
    out.flush();
    int head = in.readInt();
    in.readByte();
    int stream = in.readInt();
    byte[] bytes = new byte[head >>> 8];
    in.readFully(bytes);
    ByteBuffer payload = ByteBuffer.wrap(bytes);
    int type = head & 0xff;
    dataFrames += type == DATA ? 1 : 0;
    if (type == WINDOW_UPDATE && stream < windows.length) {
      windows[stream] += payload.getInt();
    }
    while (type == SETTINGS && payload.hasRemaining()) {
      boolean isWindow = payload.getShort() == INITIAL_WINDOW_SIZE;
      int value = payload.getInt();
      windows[1] = isWindow ? value : windows[1];
    }
    return type;
  }

  public long sentBytes() {
    return sent.get();
  }

  public void close() {
    try {
      socket.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
