package synod.node.peer.channel;

import java.util.concurrent.atomic.AtomicLong;
import synod.concurrent.LatencyHistogram;

/** Counts the traffic between this node and one peer, across all connections. Thread-safe. */
public final class PeerTraffic {
  final AtomicLong sent = new AtomicLong();
  final AtomicLong received = new AtomicLong();
  final AtomicLong dropped = new AtomicLong();
  final AtomicLong heartbeats = new AtomicLong();
  private final LatencyHistogram roundTrips = new LatencyHistogram();
  volatile boolean isConnected;

  /** Whether this node's connection to the peer is up. If it is not, messages are dropped. */
  public boolean isConnected() {
    return isConnected;
  }

  /** The size of the messages sent to the peer, without framing and TLS. */
  public long sentBytes() {
    return sent.get();
  }

  /** The size of the messages received from the peer, without framing and TLS. */
  public long receivedBytes() {
    return received.get();
  }

  /** The number of messages dropped because the connection was down or its buffer was full. */
  public long droppedMessages() {
    return dropped.get();
  }

  /** The number of heartbeats received from the peer, which sends them while it is the leader. */
  public long receivedHeartbeats() {
    return heartbeats.get();
  }

  /**
   * The round-trip times of pings, including the time spent in the queue after earlier messages.
   */
  public LatencyHistogram roundTrips() {
    return roundTrips;
  }
}
