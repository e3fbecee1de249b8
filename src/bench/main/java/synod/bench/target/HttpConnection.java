package synod.bench.target;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import synod.bench.load.Driver;
import synod.bench.load.KeyAccess;
import synod.bench.load.OperationKind;
import synod.node.config.Hosts;

/**
 * A connection to a node that carries one request at a time. Implements only the subset of HTTP/1.1
 * needed for the nodes' single-key responses. Accessed only by the driver's thread.
 */
final class HttpConnection {
  private static final int HEAD_BYTES = 8 << 10;
  private static final int SHOWN_BYTES = 300;
  private static final byte[] LENGTH = ascii("content-length:");
  private static final byte[] CLOSE = ascii("connection: close");
  private static final byte[] END = ascii("\r\n\r\n");

  /**
   * Request body template for {@link OperationKind#TXN}. Its arguments are the two keys and the
   * value, in Base64.
   */
  private static final String TRANSACTION =
      """
      {"if":[{"key":"%1$s","version":0,"is":">"}],
      "then":[{"op":"put","key":"%1$s","value64":"%3$s"},{"op":"put","key":"%2$s","value64":"%3$s"},{"op":"get","key":"%1$s"}]}
      """;

  private final SocketChannel channel;
  private final SelectionKey key;
  private final byte[] host;
  private final ByteArrayOutputStream request = new ByteArrayOutputStream(256);
  private ByteBuffer unsent = ByteBuffer.allocate(0);
  private ByteBuffer received = ByteBuffer.allocate(HEAD_BYTES);
  private OperationKind kind;
  private Driver.Reply reply;
  private int status;
  private boolean reusable;

  /** End of the response's headers; 0 until they have been received. */
  private int headEnd;

  private int answerEnd;

  private HttpConnection(SocketChannel channel, Selector selector, InetSocketAddress node)
      throws IOException {
    this.channel = channel;
    this.host =
        ascii(
            " HTTP/1.1\r\nHost: " + Hosts.withPort(node.getHostString(), node.getPort()) + "\r\n");
    this.key = channel.register(selector, SelectionKey.OP_CONNECT, this);
  }

  /** Starts a non-blocking connect. */
  static HttpConnection open(InetSocketAddress node, Selector selector) throws IOException {
    SocketChannel channel = SocketChannel.open();
    try {
      channel.configureBlocking(false);
      channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
      channel.connect(node);
      return new HttpConnection(channel, selector, node);
    } catch (IOException e) {
      channel.close();
      throw e;
    }
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  /**
   * Sends a request. No other request may be in flight, and the key must not require URL escaping.
   */
  void send(KeyAccess operation, String query, Driver.Reply to) throws IOException {
    kind = operation.kind();
    reply = to;
    headEnd = 0;
    received.clear();
    request.reset();
    byte[] body = kind == OperationKind.TXN ? transaction(operation) : operation.value();
    if (kind == OperationKind.TXN) {
      request.writeBytes(ascii("POST /v1/txn"));
      request.writeBytes(host);
      request.writeBytes(ascii("Content-Type: application/json\r\n"));
    } else {
      request.writeBytes(ascii(kind.name() + " /v1/kv/"));
      request.writeBytes(operation.key());
      request.writeBytes(ascii(query));
      request.writeBytes(host);
    }
    if (body != null) {
      request.writeBytes(ascii("Content-Length: " + body.length + "\r\n\r\n"));
      request.writeBytes(body);
    } else {
      request.writeBytes(ascii("\r\n"));
    }
    unsent = ByteBuffer.wrap(request.toByteArray());
    if (channel.isConnected()) {
      write();
    }
  }

  private static byte[] transaction(KeyAccess operation) {
    return ascii(
        TRANSACTION.formatted(
            new String(operation.key(), StandardCharsets.US_ASCII),
            new String(operation.other(), StandardCharsets.US_ASCII),
            Base64.getEncoder().encodeToString(operation.value())));
  }

  private void write() throws IOException {
    channel.write(unsent);
    key.interestOps(
        unsent.hasRemaining()
            ? SelectionKey.OP_READ | SelectionKey.OP_WRITE
            : SelectionKey.OP_READ);
  }

  /**
   * Reads or writes as much as possible without blocking.
   *
   * @return whether the response is complete
   * @throws IOException if the connection fails, or the server has closed it while idle
   */
  boolean proceed(SelectionKey ready) throws IOException {
    if (ready.isConnectable()) {
      channel.finishConnect();
      write();
      return false;
    }
    if (ready.isWritable()) {
      write();
    }
    return ready.isReadable() && read();
  }

  private boolean read() throws IOException {
    if (channel.read(received) < 0) {
      throw new IOException("the node closed the connection");
    }
    if (reply == null) {
      throw new IOException("an unexpected response");
    }
    if (headEnd == 0) {
      readHead();
    }
    return headEnd > 0 && received.position() >= answerEnd;
  }

  private void readHead() throws IOException {
    byte[] bytes = received.array();
    int end = indexOf(END, bytes, received.position());
    if (end < 0) {
      if (!received.hasRemaining()) {
        throw new IOException("response headers longer than " + HEAD_BYTES + " bytes");
      }
      return;
    }
    headEnd = end + END.length;
    status = number(bytes, "HTTP/1.1 ".length());
    int length = indexOf(LENGTH, bytes, end);
    if (length < 0 && status != 204 && status != 304) {
      throw new IOException("a response without Content-Length");
    }
    answerEnd = headEnd + (length < 0 ? 0 : number(bytes, length + LENGTH.length));
    reusable = indexOf(CLOSE, bytes, end) < 0;
    if (answerEnd > received.capacity()) {
      received = ByteBuffer.wrap(Arrays.copyOf(bytes, answerEnd)).position(received.position());
    }
  }

  /**
   * Returns the index of the lower-case {@code text} in {@code bytes}, ignoring case, or -1 if it
   * is not found.
   */
  private static int indexOf(byte[] text, byte[] bytes, int to) {
    for (int i = 0; i <= to - text.length; i++) {
      int same = 0;
      while (same < text.length && lower(bytes[i + same]) == text[same]) {
        same++;
      }
      if (same == text.length) {
        return i;
      }
    }
    return -1;
  }

  private static int lower(byte letter) {
    return letter >= 'A' && letter <= 'Z' ? letter + ('a' - 'A') : letter;
  }

  private static int number(byte[] bytes, int from) {
    int at = from;
    while (bytes[at] == ' ') {
      at++;
    }
    int number = 0;
    while (bytes[at] >= '0' && bytes[at] <= '9') {
      number = 10 * number + bytes[at++] - '0';
    }
    return number;
  }

  /** Whether the connection may carry another request. */
  boolean isReusable() {
    return reusable;
  }

  /** Passes the complete response to the callback. */
  void reply() {
    Driver.Reply to = reply;
    reply = null;
    boolean known =
        status / 100 == 2
            || status == 404 && (kind == OperationKind.GET || kind == OperationKind.DELETE);
    if (known) {
      to.succeeded();
    } else {
      int shown = Math.min(answerEnd - headEnd, SHOWN_BYTES);
      String body = new String(received.array(), headEnd, shown, StandardCharsets.UTF_8);
      to.failed("HTTP " + status + ": " + body.strip());
    }
  }

  /** Reports a failure if a request is in flight. */
  void fail(String why) {
    Driver.Reply to = reply;
    reply = null;
    if (to != null) {
      to.failed(why);
    }
  }

  void close() {
    try {
      channel.close();
    } catch (IOException e) {
      // The connection isn't used again, so a failure to close it doesn't matter.
      fail(e.getMessage());
    }
  }
}
