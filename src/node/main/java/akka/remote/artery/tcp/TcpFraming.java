package akka.remote.artery.tcp;

import akka.remote.artery.RemotingFlightRecorder;
import synod.node.framing.FrameReader;

/**
 * Replaces Akka's class of the same name, which parses the data that arrives at an Akka port. A
 * nine-byte input can send Akka's version into an infinite loop, and that version buffers any
 * number of unfinished frames. See {@link FrameReader}.
 *
 * <p>This class must be in Akka's package and precede Akka on the class path, because Akka
 * instantiates its reader by this name and offers no setting to change it. The only component that
 * can be placed in front of the reader is a TLS engine, which takes 90 KiB per connection and
 * cannot close idle connections. The wire format is unchanged.
 */
public final class TcpFraming extends FrameReader {
  /**
   * @param recorder not used: Akka's flight recorder is off
   */
  public TcpFraming(RemotingFlightRecorder recorder) {}
}
