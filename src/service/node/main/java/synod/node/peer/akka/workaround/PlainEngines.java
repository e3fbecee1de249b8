package synod.node.peer.akka.workaround;

import akka.actor.setup.ActorSystemSetup;
import akka.remote.artery.tcp.SSLEngineProvider;
import akka.remote.artery.tcp.SSLEngineProviderSetup;
import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import scala.Option;
import synod.logging.Log;

/**
 * Keeps unauthenticated clients' bytes away from Akka if there is no TLS. Akka trusts its input: a
 * single frame can make it loop forever, exhaust the heap or overflow the stack. Each connection
 * therefore begins with one of the receiver's {@link PeerTickets}, and is closed unless that ticket
 * is valid.
 *
 * <p>The TLS engine is Akka's only public way to see a connection's bytes, so this class provides
 * engines that encrypt nothing. They never throw: Akka would call a failed engine again,
 * recursively, until the stack overflows. Thread-safe.
 */
public final class PlainEngines implements SSLEngineProvider {
  /** An unauthenticated client can connect many times per second, so the limit is low. */
  private final Log log = Log.limited(PlainEngines.class, 1);

  private final PeerTickets tickets;

  PlainEngines(PeerTickets tickets) {
    this.tickets = tickets;
  }

  /** Adds these engines to the setup of an actor system. */
  public static ActorSystemSetup addTo(ActorSystemSetup setup, PeerTickets tickets) {
    return setup.and(SSLEngineProviderSetup.create(system -> new PlainEngines(tickets)));
  }

  @Override
  public SSLEngine createServerSSLEngine(String hostname, int port) {
    return new Accepting();
  }

  @Override
  public SSLEngine createClientSSLEngine(String hostname, int port) {
    return new Connecting(tickets.issuedBy(hostname, port));
  }

  @Override
  public Option<Throwable> verifyClientSession(String hostname, SSLSession session) {
    return Option.empty();
  }

  @Override
  public Option<Throwable> verifyServerSession(String hostname, SSLSession session) {
    return Option.empty();
  }

  /** The sending end of a connection. Akka uses each connection in one direction only. */
  private static final class Connecting extends Engine {
    private final long ticket;
    private boolean hasSentTicket;

    Connecting(long ticket) {
      this.ticket = ticket;
    }

    @Override
    public SSLEngineResult wrap(ByteBuffer[] from, int offset, int length, ByteBuffer to) {
      if (hasSentTicket) {
        return super.wrap(from, offset, length, to);
      }
      to.putLong(ticket);
      hasSentTicket = true;
      return finishHandshake(Long.BYTES);
    }

    @Override
    public boolean getUseClientMode() {
      return true;
    }
  }

  /** The receiving end of a connection. It passes on no byte before it has seen a valid ticket. */
  private final class Accepting extends Engine {
    private final ByteBuffer ticket = ByteBuffer.allocate(Long.BYTES);
    private boolean isAdmitted;

    @Override
    public SSLEngineResult unwrap(ByteBuffer from, ByteBuffer[] to, int offset, int length) {
      if (isAdmitted) {
        return super.unwrap(from, to, offset, length);
      }
      SSLEngineResult read = copy(from, ticket, isInboundDone());
      if (!ticket.hasRemaining()) {
        isAdmitted = tickets.isValid(ticket.getLong(0));
        if (!isAdmitted) {
          refuse(ticket.getLong(0));
        }
      }
      Status status = isInboundDone() ? Status.CLOSED : read.getStatus();
      return new SSLEngineResult(status, read.getHandshakeStatus(), read.bytesConsumed(), 0);
    }

    /** A peer has no ticket until its channel is up, and Akka then connects again by itself. */
    private void refuse(long presented) {
      closeInbound();
      if (presented != PeerTickets.NONE) {
        log.warn(
            "a connection to the akka-port is closed, because it does not come from a node that is connected to the peer-port. Only the other nodes should reach these ports");
      }
    }

    @Override
    public boolean getUseClientMode() {
      return false;
    }
  }

  /** Copies bytes in both directions. Its handshake ends with the first call. */
  private abstract static class Engine extends SSLEngine {
    private boolean hasBegun;
    private boolean isInboundDone;
    private boolean isOutboundDone;

    @Override
    public SSLEngineResult wrap(ByteBuffer[] from, int offset, int length, ByteBuffer to) {
      return copy(from[offset], to, isOutboundDone);
    }

    @Override
    public SSLEngineResult unwrap(ByteBuffer from, ByteBuffer[] to, int offset, int length) {
      return copy(from, to[offset], isInboundDone);
    }

    final SSLEngineResult finishHandshake(int produced) {
      hasBegun = true;
      return new SSLEngineResult(Status.OK, HandshakeStatus.FINISHED, 0, produced);
    }

    final SSLEngineResult copy(ByteBuffer from, ByteBuffer to, boolean isClosed) {
      if (!hasBegun) {
        return finishHandshake(0);
      } else if (isClosed) {
        return new SSLEngineResult(Status.CLOSED, HandshakeStatus.NOT_HANDSHAKING, 0, 0);
      }
      int count = Math.min(from.remaining(), to.remaining());
      Status status = count == 0 && from.hasRemaining() ? Status.BUFFER_OVERFLOW : Status.OK;
      to.put(from.slice().limit(count));
      from.position(from.position() + count);
      return new SSLEngineResult(status, HandshakeStatus.NOT_HANDSHAKING, count, count);
    }

    @Override
    public HandshakeStatus getHandshakeStatus() {
      return hasBegun ? HandshakeStatus.NOT_HANDSHAKING : HandshakeStatus.NEED_WRAP;
    }

    /** As in TLS 1.2, the end of the input ends the connection. */
    @Override
    public void closeInbound() {
      isInboundDone = true;
      isOutboundDone = true;
    }

    @Override
    public boolean isInboundDone() {
      return isInboundDone;
    }

    @Override
    public void closeOutbound() {
      isOutboundDone = true;
    }

    @Override
    public boolean isOutboundDone() {
      return isOutboundDone;
    }

    // The remaining methods concern encryption, which this engine does not have.

    @Override
    public void beginHandshake() {}

    @Override
    public @Nullable Runnable getDelegatedTask() {
      return null;
    }

    @Override
    public @Nullable SSLSession getSession() {
      return null;
    }

    @Override
    public String[] getSupportedCipherSuites() {
      return new String[0];
    }

    @Override
    public String[] getEnabledCipherSuites() {
      return new String[0];
    }

    @Override
    public String[] getSupportedProtocols() {
      return new String[0];
    }

    @Override
    public String[] getEnabledProtocols() {
      return new String[0];
    }

    @Override
    public boolean getNeedClientAuth() {
      return false;
    }

    @Override
    public boolean getWantClientAuth() {
      return false;
    }

    @Override
    public boolean getEnableSessionCreation() {
      return false;
    }

    @Override
    public void setEnabledCipherSuites(String[] suites) {}

    @Override
    public void setEnabledProtocols(String[] protocols) {}

    @Override
    public void setUseClientMode(boolean mode) {}

    @Override
    public void setNeedClientAuth(boolean need) {}

    @Override
    public void setWantClientAuth(boolean want) {}

    @Override
    public void setEnableSessionCreation(boolean flag) {}
  }
}
