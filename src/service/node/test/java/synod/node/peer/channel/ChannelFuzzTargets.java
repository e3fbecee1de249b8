package synod.node.peer.channel;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.CorruptedFrameException;
import java.util.ArrayList;
import java.util.List;
import synod.membership.NodeRecord;
import synod.membership.PeerReport;
import synod.model.bytes.ByteReader;
import synod.node.peer.ActorMessageCodec;
import synod.node.state.NodeHealth;
import synod.storage.StoreFuzzTargets;
import synod.testsupport.FuzzTarget;

/**
 * The fuzz targets of the channel between nodes, and of the record that is made from its reports.
 */
public final class ChannelFuzzTargets {
  public static final List<FuzzTarget> ALL =
      List.of(
          StoreFuzzTargets.binary("channel-messages", ChannelFuzzTargets::message),
          StoreFuzzTargets.binary("peer-reports", input -> NodeHealth.of(PeerReport.decode(input))),
          StoreFuzzTargets.binary(
              "actor-messages",
              input ->
                  ActorMessageCodec.decode(new PeerChannels.ActorMessage("relay", "relay", input))),
          StoreFuzzTargets.binary("node-records", NodeRecord::decode),
          new FuzzTarget(
              "channel-frames",
              CorruptedFrameException.class,
              32,
              FuzzTarget.SMALL,
              ChannelFuzzTargets::frames));

  private ChannelFuzzTargets() {}

  private static void message(byte[] frame) {
    ByteReader from = new ByteReader(frame);
    int kind = from.oneByte();
    if (kind == Frame.REPORT_SUBSCRIPTION) {
      ProtocolRange.read(from);
      ReportSubscription.read(from);
    } else if (kind == Frame.HELLO) {
      ProtocolRange.read(from);
      Hello.read(from);
    } else {
      MessageCodec.read(from);
    }
  }

  private static void frames(byte[] input) {
    FrameCodec codec = new FrameCodec(PeerChannels.MAX_FRAME_BYTES);
    ByteBuf from = Unpooled.wrappedBuffer(input);
    List<Object> frames = new ArrayList<>();
    do {
      frames.clear();
      codec.decode(null, from, frames);
    } while (!frames.isEmpty());
  }
}
