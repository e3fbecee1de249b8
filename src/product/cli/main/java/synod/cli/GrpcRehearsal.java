package synod.cli;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.DefaultHttp2FrameWriter;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2FrameWriter;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import synod.api.etcd.rpc.GrpcFormat;
import synod.cli.io.CommandFailedException;
import synod.etcd.messages.LeaseGrantRequest;
import synod.etcd.messages.LeaseKeepAliveRequest;
import synod.etcd.messages.PutRequest;
import synod.etcd.messages.RangeRequest;
import synod.etcd.messages.WatchCreateRequest;
import synod.etcd.messages.WatchRequest;
import synod.platform.concurrent.Causes;

/**
 * Makes the gRPC calls with which etcd's clients return to a restarted node, so that the AOT cache
 * holds their hundreds of classes.
 */
final class GrpcRehearsal {
  private static final ByteString KEY = ByteString.copyFromUtf8("rehearsal");
  private static final long LEASE = 1;

  private final Socket socket;
  private final Http2FrameWriter writer;
  private final EmbeddedChannel frames = new EmbeddedChannel(new ChannelInboundHandlerAdapter());
  private final ChannelHandlerContext to = frames.pipeline().firstContext();
  private int stream = -1;

  private GrpcRehearsal(Socket socket, Http2FrameWriter writer) {
    this.socket = socket;
    this.writer = writer;
  }

  /**
   * @param timeout for each response
   */
  static void run(int port, Duration timeout) {
    try (Socket socket = new Socket("127.0.0.1", port);
        Http2FrameWriter writer = new DefaultHttp2FrameWriter()) {
      socket.setSoTimeout((int) timeout.toMillis());
      new GrpcRehearsal(socket, writer).makeCalls();
    } catch (IOException e) {
      throw new CommandFailedException(
          "cannot create the AOT cache, because a trial run failed: a gRPC call got no response: "
              + Causes.message(e),
          e);
    }
  }

  private void makeCalls() throws IOException {
    to.write(Http2CodecUtil.connectionPrefaceBuf());
    writer.writeSettings(to, new Http2Settings(), to.newPromise());
    var fromTheBeginning = WatchCreateRequest.newBuilder().setKey(KEY).setStartRevision(1);
    call("Watch/Watch", WatchRequest.newBuilder().setCreateRequest(fromTheBeginning).build());
    call("Lease/LeaseGrant", LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(60).build());
    call("KV/Put", PutRequest.newBuilder().setKey(KEY).setLease(LEASE).build());
    call("Lease/LeaseKeepAlive", LeaseKeepAliveRequest.newBuilder().setID(LEASE).build());
    call("KV/Range", RangeRequest.newBuilder().setKey(KEY).build());
  }

  /** Sends one request on a new stream, and waits until its response begins. */
  private void call(String method, Message request) throws IOException {
    byte[] bytes = request.toByteArray();
    Http2Headers headers =
        new DefaultHttp2Headers()
            .method("POST")
            .scheme("http")
            .path("/etcdserverpb." + method)
            .add("content-type", "application/grpc");
    stream += 2;
    writer.writeHeaders(to, stream, headers, 0, false, to.newPromise());
    ByteBuf body = Unpooled.wrappedBuffer(GrpcFormat.prefix(bytes.length), bytes);
    writer.writeData(to, stream, body, 0, true, to.newPromise());
    to.flush();
    for (ByteBuf frame = frames.readOutbound(); frame != null; frame = frames.readOutbound()) {
      frame.readBytes(socket.getOutputStream(), frame.readableBytes()).release();
    }
    awaitHeaders();
  }

  /** A frame has a length of three bytes, a type, flags, and the ID of its stream. */
  private void awaitHeaders() throws IOException {
    DataInputStream from = new DataInputStream(socket.getInputStream());
    boolean isResponse;
    do {
      int lengthAndType = from.readInt();
      from.skipNBytes(1);
      isResponse = from.readInt() == stream && (byte) lengthAndType == Http2FrameTypes.HEADERS;
      from.skipNBytes(lengthAndType >>> Byte.SIZE);
    } while (!isResponse);
  }
}
