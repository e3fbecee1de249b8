package synod.node.peer.channel;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageCodec;
import io.netty.handler.codec.CorruptedFrameException;
import java.util.List;
import synod.model.bytes.ByteWriter;

/** Encodes and decodes frames, each prefixed with a four-byte length. */
final class FrameCodec extends ByteToMessageCodec<byte[]> {
  private static final int LENGTH_BYTES = 4;

  private int maxBytes;
  private boolean isIncomplete;

  /**
   * @param maxBytes maximum length of a received frame; a longer frame closes the connection before
   *     its content is buffered
   */
  FrameCodec(int maxBytes) {
    super(byte[].class);
    this.maxBytes = maxBytes;
  }

  void maxBytes(int limit) {
    maxBytes = limit;
  }

  /** Whether a frame has been partially received. */
  boolean isIncomplete() {
    return isIncomplete;
  }

  /** Encodes a frame directly into a socket buffer. This codec forwards such buffers unchanged. */
  static ByteBuf encoded(ByteWriter frame, ByteBufAllocator allocator) {
    ByteBuf to = allocator.ioBuffer(LENGTH_BYTES + frame.size()).writeInt(frame.size());
    frame.writeTo(to::writeBytes);
    return to;
  }

  @Override
  protected void encode(ChannelHandlerContext context, byte[] frame, ByteBuf to) {
    to.ensureWritable(LENGTH_BYTES + frame.length);
    to.writeInt(frame.length).writeBytes(frame);
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf from, List<Object> frames) {
    if (from.readableBytes() < LENGTH_BYTES) {
      return;
    }
    int length = from.getInt(from.readerIndex());
    if (length < 1 || length > maxBytes) {
      throw new CorruptedFrameException("a frame of " + length + " bytes, not 1 to " + maxBytes);
    }
    isIncomplete = from.readableBytes() < LENGTH_BYTES + length;
    if (!isIncomplete) {
      byte[] frame = new byte[length];
      from.skipBytes(LENGTH_BYTES).readBytes(frame);
      frames.add(frame);
    }
  }
}
