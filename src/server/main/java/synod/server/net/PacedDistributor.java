package synod.server.net;

import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.StreamByteDistributor;
import io.netty.handler.codec.http2.UniformStreamByteDistributor;
import java.time.Duration;

/**
 * Lets the streams of one HTTP/2 connection write round robin, and limits the writes in one turn of
 * the loop. One frame can open the windows of all streams, and Netty would then complete all their
 * responses at once. Priorities are ignored, because gRPC does not use them. Confined to the event
 * loop.
 */
final class PacedDistributor implements StreamByteDistributor {
  static final int WRITES_PER_TURN = 1024;

  private final Connection connection;
  private final Http2Connection streams;
  private final StreamByteDistributor queue;

  /** The writes since the last pause. */
  private int writes;

  PacedDistributor(Connection connection, Http2Connection streams) {
    this.connection = connection;
    this.streams = streams;
    queue = new UniformStreamByteDistributor(streams);
  }

  @Override
  public void updateStreamableBytes(StreamState state) {
    queue.updateStreamableBytes(state);
  }

  @Override
  public void updateDependencyTree(int child, int parent, short weight, boolean isExclusive) {}

  /** Serves one stream that has data. Netty repeats the call while the result is true. */
  @Override
  public boolean distribute(int maxBytes, Writer writer) throws Http2Exception {
    // The queue stops when it has given out one byte, so it only chooses the stream.
    return writes < WRITES_PER_TURN
        && queue.distribute(
            Math.min(1, maxBytes),
            (stream, bytes) -> {
              if (++writes == WRITES_PER_TURN) {
                connection.table.loop.after(Duration.ZERO, this::resume);
              }
              int window = streams.remote().flowController().windowSize(stream);
              int share = Math.min(maxBytes, Http2Protocol.PART_BYTES);
              writer.write(stream, bytes == 0 ? 0 : Math.min(share, window));
            });
  }

  private void resume() {
    writes = 0;
    connection.flushSoon();
  }
}
