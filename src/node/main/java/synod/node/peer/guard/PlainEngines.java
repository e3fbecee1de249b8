package synod.node.peer.guard;

import akka.actor.ActorSystem;
import akka.remote.artery.tcp.SSLEngineProvider;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.time.Duration;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import scala.Option;
import synod.log.Log;

/**
 * Applies a {@link FrameCheck} to Akka's connections if there is no TLS. The TLS engine is Akka's
 * only public way to see a connection's bytes, so this class provides engines that encrypt nothing:
 * the bytes on the wire are those of Akka's transport {@code tcp}. Akka instantiates this class by
 * reflection.
 */
public final class PlainEngines implements SSLEngineProvider {
  private static final Log LOG = Log.of(PlainEngines.class);
  private static final String MAX_FRAME = "akka.remote.artery.advanced.maximum-frame-size";

  /** A stranger can connect many times per second, so warnings are limited. */
  private static final long WARN_EVERY_NANOS = Duration.ofMinutes(1).toNanos();

  private final int maxFrameBytes;
  private volatile long warnedAt = System.nanoTime() - WARN_EVERY_NANOS;

  public PlainEngines(ActorSystem system) {
    maxFrameBytes = system.settings().config().getBytes(MAX_FRAME).intValue();
  }

  @Override
  public SSLEngine createServerSSLEngine(String hostname, int port) {
    return new Engine(false);
  }

  @Override
  public SSLEngine createClientSSLEngine(String hostname, int port) {
    return new Engine(true);
  }

  @Override
  public Option<Throwable> verifyClientSession(String hostname, SSLSession session) {
    return Option.empty();
  }

  @Override
  public Option<Throwable> verifyServerSession(String hostname, SSLSession session) {
    return Option.empty();
  }

  private void warn(ProtocolException problem) {
    long now = System.nanoTime();
    if (now - warnedAt >= WARN_EVERY_NANOS) {
      warnedAt = now;
      LOG.warn(
          "a connection to the akka-port is closed, because {}. Only the other nodes should reach that port",
          problem.getMessage());
    }
  }

  /** Copies bytes in both directions. Its handshake ends with the first call, and sends nothing. */
  private final class Engine extends SSLEngine {
    private final FrameCheck frames = new FrameCheck(maxFrameBytes);
    private final boolean isClient;
    private boolean hasBegun;
    private boolean isInboundDone;
    private boolean isOutboundDone;

    Engine(boolean isClient) {
      this.isClient = isClient;
    }

    @Override
    public SSLEngineResult wrap(ByteBuffer[] from, int offset, int length, ByteBuffer to) {
      return copy(from[offset], to, isOutboundDone);
    }

    @Override
    public SSLEngineResult unwrap(ByteBuffer from, ByteBuffer[] to, int offset, int length)
        throws SSLException {
      ByteBuffer unread = from.slice();
      SSLEngineResult result = copy(from, to[offset], isInboundDone);
      try {
        frames.check(unread.limit(result.bytesConsumed()));
      } catch (ProtocolException e) {
        warn(e);
        throw new SSLException(e.getMessage(), e);
      }
      return result;
    }

    private SSLEngineResult copy(ByteBuffer from, ByteBuffer to, boolean isClosed) {
      if (!hasBegun) {
        hasBegun = true;
        return new SSLEngineResult(Status.OK, HandshakeStatus.FINISHED, 0, 0);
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

    @Override
    public boolean getUseClientMode() {
      return isClient;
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
