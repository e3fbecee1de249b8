package synod.server.fuzz;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import synod.client.internal.RepliesReader;
import synod.model.request.ClientCodec;
import synod.storage.StoreFuzzTargets;
import synod.testsupport.FuzzTarget;

/** Fuzz targets for the data that a client reads from a node. */
public final class ClientFuzzTargets {
  public static final List<FuzzTarget> ALL =
      List.of(
          StoreFuzzTargets.binary("replies", ClientCodec::decodeReplies),
          new FuzzTarget(
              "reply-frames", IOException.class, 32, FuzzTarget.SMALL, ClientFuzzTargets::frames));

  private ClientFuzzTargets() {}

  /** Parses the input as frames, feeding it in chunks of seven bytes. */
  private static void frames(byte[] input) throws IOException {
    RepliesReader reader = new RepliesReader();
    for (int at = 0; at < input.length; at += 7) {
      var chunk = ByteBuffer.wrap(input, at, Math.min(7, input.length - at));
      while (chunk.hasRemaining()) {
        reader.next(chunk);
      }
    }
  }
}
