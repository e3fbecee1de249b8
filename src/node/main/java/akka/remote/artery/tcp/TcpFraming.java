package akka.remote.artery.tcp;

import akka.remote.artery.RemotingFlightRecorder;
import synod.node.framing.FrameReader;

/**
 * Replaces Akka's class of this name, which reads what arrives at an Akka port: nine bytes make it
 * loop for ever, and it holds any number of unfinished frames. See {@link FrameReader}.
 *
 * <p>It has to be in Akka's package, and before Akka on the class path, since Akka creates its
 * reader by this name and has no setting for another one. The one thing that can be put in front of
 * it, an engine for TLS, takes 90 KiB for each connection and can't end an idle one. The bytes on
 * the wire are the same.
 */
public final class TcpFraming extends FrameReader {
  /**
   * @param recorder not used: Akka's flight recorder is off
   */
  public TcpFraming(RemotingFlightRecorder recorder) {}
}
