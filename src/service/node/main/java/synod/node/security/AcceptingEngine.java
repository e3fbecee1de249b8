package synod.node.security;

import java.nio.ByteBuffer;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * The TLS engine of an incoming connection between nodes. It counts its handshake against a {@link
 * HandshakeBudget}, and reports its first failure. Akka reveals neither a connection's bytes nor
 * the reason for closing it in any other way. Only {@link #evict} is thread-safe.
 */
final class AcceptingEngine extends SSLEngine {
  private static final SSLEngineResult CLOSED =
      new SSLEngineResult(Status.CLOSED, HandshakeStatus.NOT_HANDSHAKING, 0, 0);

  private final SSLContext context;
  private final HandshakeBudget budget;
  private final Consumer<SSLException> report;

  /** Null after an eviction, which frees the handshake's memory even if the connection is idle. */
  private volatile @Nullable SSLEngine live;

  private boolean isEstablished;
  private boolean hasFailed;

  /**
   * @param context the context that has created the engine
   */
  AcceptingEngine(
      SSLContext context, SSLEngine engine, HandshakeBudget budget, Consumer<SSLException> report) {
    this.context = context;
    this.live = engine;
    this.budget = budget;
    this.report = report;
  }

  /** Discards the handshake. The next attempt to read or write fails. Does not block. */
  void evict() {
    live = null;
  }

  /** After an eviction, returns a blank engine, whose session has no peer. */
  private SSLEngine engine() {
    SSLEngine engine = live;
    return engine == null ? context.createSSLEngine() : engine;
  }

  @Override
  public SSLEngineResult wrap(ByteBuffer[] from, int offset, int length, ByteBuffer to)
      throws SSLException {
    SSLEngine engine = live;
    try {
      return engine == null ? evicted() : counted(engine.wrap(from, offset, length, to), 0);
    } catch (SSLException e) {
      throw reported(e);
    }
  }

  @Override
  public SSLEngineResult unwrap(ByteBuffer from, ByteBuffer[] to, int offset, int length)
      throws SSLException {
    SSLEngine engine = live;
    try {
      SSLEngineResult result = engine == null ? evicted() : engine.unwrap(from, to, offset, length);
      return counted(result, result.bytesConsumed());
    } catch (SSLException e) {
      throw reported(e);
    }
  }

  private SSLEngineResult counted(SSLEngineResult result, int received) {
    if (isEstablished) {
      return result;
    } else if (isPastHandshake(result)) {
      isEstablished = true;
      budget.remove(this);
    } else if (received > 0) {
      budget.add(this, received);
    }
    return result;
  }

  /** No result says FINISHED if the last step ran in a delegated task and produced no output. */
  private static boolean isPastHandshake(SSLEngineResult result) {
    HandshakeStatus handshake = result.getHandshakeStatus();
    return handshake == HandshakeStatus.FINISHED
        || (handshake == HandshakeStatus.NOT_HANDSHAKING && result.getStatus() == Status.OK);
  }

  /** Fails only once, like the JDK's engines. Akka would otherwise retry recursively. */
  private SSLEngineResult evicted() throws SSLException {
    if (hasFailed) {
      return CLOSED;
    }
    throw new SSLException(
        "unfinished handshakes have sent more than " + (HandshakeBudget.MAX_BYTES >> 10) + " KiB");
  }

  private SSLException reported(SSLException failure) {
    if (!hasFailed) {
      hasFailed = true;
      report.accept(failure);
    }
    return failure;
  }

  @Override
  public void beginHandshake() throws SSLException {
    engine().beginHandshake();
  }

  @Override
  public void closeInbound() throws SSLException {
    engine().closeInbound();
  }

  @Override
  public boolean isInboundDone() {
    return live == null ? hasFailed : engine().isInboundDone();
  }

  @Override
  public void closeOutbound() {
    SSLEngine engine = live;
    if (engine != null) {
      engine.closeOutbound();
    }
  }

  @Override
  public boolean isOutboundDone() {
    return live == null ? hasFailed : engine().isOutboundDone();
  }

  @Override
  public HandshakeStatus getHandshakeStatus() {
    SSLEngine engine = live;
    if (engine != null) {
      return engine.getHandshakeStatus();
    }
    return hasFailed ? HandshakeStatus.NOT_HANDSHAKING : HandshakeStatus.NEED_WRAP;
  }

  @Override
  public @Nullable Runnable getDelegatedTask() {
    return engine().getDelegatedTask();
  }

  @Override
  public SSLSession getSession() {
    return engine().getSession();
  }

  @Override
  public String[] getSupportedCipherSuites() {
    return engine().getSupportedCipherSuites();
  }

  @Override
  public String[] getEnabledCipherSuites() {
    return engine().getEnabledCipherSuites();
  }

  @Override
  public void setEnabledCipherSuites(String[] suites) {
    engine().setEnabledCipherSuites(suites);
  }

  @Override
  public String[] getSupportedProtocols() {
    return engine().getSupportedProtocols();
  }

  @Override
  public String[] getEnabledProtocols() {
    return engine().getEnabledProtocols();
  }

  @Override
  public void setEnabledProtocols(String[] protocols) {
    engine().setEnabledProtocols(protocols);
  }

  @Override
  public boolean getUseClientMode() {
    return engine().getUseClientMode();
  }

  @Override
  public void setUseClientMode(boolean mode) {
    engine().setUseClientMode(mode);
  }

  @Override
  public boolean getNeedClientAuth() {
    return engine().getNeedClientAuth();
  }

  @Override
  public void setNeedClientAuth(boolean need) {
    engine().setNeedClientAuth(need);
  }

  @Override
  public boolean getWantClientAuth() {
    return engine().getWantClientAuth();
  }

  @Override
  public void setWantClientAuth(boolean want) {
    engine().setWantClientAuth(want);
  }

  @Override
  public boolean getEnableSessionCreation() {
    return engine().getEnableSessionCreation();
  }

  @Override
  public void setEnableSessionCreation(boolean flag) {
    engine().setEnableSessionCreation(flag);
  }
}
