package synod.testsupport;

import com.google.protobuf.Message;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2Headers;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/** An HTTP/2 client that can misbehave: it never grants a flow control window for responses. */
public final class RawHttp2 implements AutoCloseable {
  public static final String REFUSED = "reset 7";
  public static final String OUTCOME_UNKNOWN = "reset 2";

  private static final int END_STREAM = 1;
  private static final int END_HEADERS = 4;
  private static final int HAS_PRIORITY = 0x20;

  private final Socket socket;
  private final DataInputStream in;
  private final DataOutputStream out;
  private final DefaultHttp2HeadersEncoder encoder = new DefaultHttp2HeadersEncoder();
  private final DefaultHttp2HeadersDecoder decoder = new DefaultHttp2HeadersDecoder(false);
  private final Map<Integer, String> endings = new HashMap<>();
  private final Map<Integer, Integer> granted = new HashMap<>();
  private final AtomicLong sent = new AtomicLong();
  private int nextStream = 1;
  private long dataFrames;

  /**
   * @param window the bytes of each response that the server may send
   */
  public RawHttp2(Socket socket, int window) throws IOException {
    this.socket = socket;
    in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
    out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
    out.write(ByteBufUtil.getBytes(Http2CodecUtil.connectionPrefaceBuf()));
    byte[] settings = ByteBuffer.allocate(6).putShort((short) 4).putInt(window).array();
    frame(Http2FrameTypes.SETTINGS, 0, 0, settings);
  }

  /**
   * Sends the headers of a request. Additional headers are given as alternating names and values.
   */
  public int open(String method, String path, String... more) throws IOException, Http2Exception {
    Http2Headers headers = new DefaultHttp2Headers().method(method).authority("localhost");
    if (!method.equals("CONNECT")) {
      headers.scheme("http").path(path);
    }
    for (int i = 0; i < more.length; i += 2) {
      headers.add(more[i], more[i + 1]);
    }
    int stream = nextStream;
    nextStream += 2;
    ByteBuf block = Unpooled.buffer();
    encoder.encodeHeaders(stream, headers, block);
    frame(Http2FrameTypes.HEADERS, END_HEADERS, stream, ByteBufUtil.getBytes(block));
    return stream;
  }

  /** Begins a gRPC call such as {@code KV/Range}. */
  public int call(String method, String token) throws IOException, Http2Exception {
    return open(
        "POST", "/etcdserverpb." + method, "content-type", "application/grpc", "token", token);
  }

  /** Sends a message that fits into one frame. */
  public void send(int stream, Message request, boolean isLast) throws IOException {
    send(stream, framed(request.toByteArray()), isLast);
  }

  /** Adds gRPC's prefix to a message. */
  public static byte[] framed(byte[] message) {
    return ByteBuffer.allocate(5 + message.length)
        .put((byte) 0)
        .putInt(message.length)
        .put(message)
        .array();
  }

  public void send(int stream, byte[] data, boolean isLast) throws IOException {
    int from = 0;
    do {
      int to = Math.min(data.length, from + Http2CodecUtil.DEFAULT_MAX_FRAME_SIZE);
      int flags = isLast && to == data.length ? END_STREAM : 0;
      frame(Http2FrameTypes.DATA, flags, stream, Arrays.copyOfRange(data, from, to));
      from = to;
    } while (from < data.length);
  }

  public void cancel(int stream) throws IOException {
    frame(Http2FrameTypes.RST_STREAM, 0, stream, new byte[] {0, 0, 0, 8});
  }

  public void frame(int type, int flags, int stream, byte[] payload) throws IOException {
    out.writeInt(payload.length << 8 | type);
    out.writeByte(flags);
    out.writeInt(stream);
    out.write(payload);
    sent.addAndGet(payload.length);
  }

  /**
   * Waits for a stream to end. Returns "reset" and the error code, or the gRPC status and message.
   */
  public String ending(int stream) throws IOException, Http2Exception {
    while (!endings.containsKey(stream)) {
      read();
    }
    return endings.get(stream);
  }

  /** The bytes that the server has added to a stream's initial window. */
  public int granted(int stream) {
    return granted.getOrDefault(stream, 0);
  }

  /** The number of DATA frames that have been read. */
  public long dataFrames() {
    return dataFrames;
  }

  /** The size of the payloads that have been sent. Thread-safe. */
  public long sentBytes() {
    return sent.get();
  }

  /** Waits for the headers of a response. */
  public void awaitHeaders() throws IOException, Http2Exception {
    await(Http2FrameTypes.HEADERS);
  }

  /** Waits until the server has processed all frames; returns how the streams have ended. */
  public Map<Integer, String> endings() throws IOException, Http2Exception {
    // The server may write the reply to a ping ahead of frames that it has queued.
    for (int i = 0; i < 2; i++) {
      frame(Http2FrameTypes.PING, 0, 0, new byte[8]);
      await(Http2FrameTypes.PING);
    }
    return endings;
  }

  private void await(int type) throws IOException, Http2Exception {
    int read;
    do {
      read = read();
    } while (read != type);
  }

  public int read() throws IOException, Http2Exception {
    out.flush();
    int lengthAndType = in.readInt();
    int type = lengthAndType & 0xff;
    int priority = (in.readByte() & HAS_PRIORITY) == 0 ? 0 : 5;
    int stream = in.readInt();
    ByteBuf payload = Unpooled.wrappedBuffer(in.readNBytes(lengthAndType >>> 8));
    if (type == Http2FrameTypes.DATA) {
      dataFrames++;
    } else if (type == Http2FrameTypes.RST_STREAM) {
      endings.putIfAbsent(stream, "reset " + payload.readInt());
    } else if (type == Http2FrameTypes.WINDOW_UPDATE) {
      granted.merge(stream, payload.readInt(), Integer::sum);
    } else if (type == Http2FrameTypes.HEADERS) {
      Http2Headers headers = decoder.decodeHeaders(stream, payload.skipBytes(priority));
      if (headers.contains("grpc-status")) {
        endings.put(stream, headers.get("grpc-status") + " " + headers.get("grpc-message", ""));
      }
    }
    return type;
  }

  /** Waits until the server has closed its side too, so that the streams no longer count. */
  @Override
  public void close() throws IOException {
    try (socket) {
      socket.shutdownOutput();
      in.transferTo(OutputStream.nullOutputStream());
    } catch (SocketException alreadyClosed) {
      // The server has reset the connection, or the test has closed it before.
    }
  }
}
