package synod.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.security.cert.Certificate;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;
import synod.logging.Log;
import synod.node.peer.channel.TlsFailures;
import synod.node.security.CertificateCache;
import synod.node.security.ClientTls;
import synod.platform.io.SslContexts;

/**
 * Applies {@link ClientTls} to connections. The JDK does all cryptography of a handshake on the
 * thread of {@link Handshakes}. BoringSSL checks certificates there, but signs on the event loop.
 */
final class ServerTls {
  private static final Log LOG = Log.of(ServerTls.class);

  private static final int WARM_UP_TIMEOUT_MILLIS = 10_000;

  /** The first byte of a handshake record. It is visible even if the record is encrypted. */
  private static final byte HANDSHAKE_RECORD = 22;

  /** The size of an ordinary ClientHello. Only the handshake bytes beyond it are counted. */
  private static final int ORDINARY_HELLO_BYTES = 512;

  /** A larger hello counts before it is parsed, because the event loop may learn of that late. */
  private static final int LARGE_HELLO_BYTES = 2048;

  /**
   * The heap that one byte of a handshake message can take. The JDK keeps several objects for each
   * entry of a list, such as a certificate authority of four bytes, until the handshake ends.
   */
  private static final int HEAP_PER_HANDSHAKE_BYTE = 48;

  /** BoringSSL and Netty keep this many unparsed copies of a handshake message. */
  private static final int COPIES_PER_HANDSHAKE_BYTE = 3;

  /** The size of a client's ordinary handshake, including a chain of two certificates. */
  private static final int ORDINARY_HANDSHAKE_BYTES = 4 << 10;

  /** The heap for the lists in an ordinary session, which is part of a connection's own share. */
  private static final int ORDINARY_LIST_BYTES = 1024;

  /** The heap that a server name takes in addition to its bytes. */
  private static final int SERVER_NAME_BYTES = 64;

  /**
   * Maximum size of consecutive records without data after the handshake. That allows dozens of key
   * updates. The JDK would keep 32 KiB of an incomplete handshake message, which nothing counts.
   */
  private static final int MAX_BYTES_WITHOUT_DATA = 1024;

  private final ClientTls settings;
  private final Handshakes handshakes;
  private final TlsContexts contexts;
  private final CertificateAccounting<Connection> chains = new CertificateAccounting<>();

  /** An unauthenticated client can connect many times per second, so the limit is low. */
  private final Log refusals = Log.limited(ServerTls.class, 3);

  /** The addresses from which {@link #warmUp} has connected, until its handshakes have failed. */
  private final Set<SocketAddress> warmingUp = ConcurrentHashMap.newKeySet();

  ServerTls(ClientTls settings, boolean offersHttp2, Handshakes handshakes) {
    this.settings = settings;
    this.handshakes = handshakes;
    contexts = new TlsContexts(settings, offersHttp2);
  }

  Handler newHandler(Connection connection) {
    SSLEngine engine = contexts.current().newEngine(connection.channel.alloc());
    return new Handler(engine, connection, handshakes.client(connection.address));
  }

  /** Whether the first handshake would be slow. */
  boolean needsWarmUp() {
    return contexts.current() instanceof JdkSslContext;
  }

  /**
   * Begins a handshake with this server. The JDK's first handshake takes a second of CPU time, and
   * a client might time out before it completes. Blocks.
   */
  void warmUp(InetSocketAddress address) {
    SSLContext client = SslContexts.create(null, SslContexts.trust(List.of()));
    try (SSLSocket socket = (SSLSocket) client.getSocketFactory().createSocket()) {
      socket.setSoTimeout(WARM_UP_TIMEOUT_MILLIS);
      socket.connect(address, WARM_UP_TIMEOUT_MILLIS);
      warmingUp.add(socket.getLocalSocketAddress());
      socket.startHandshake();
    } catch (IOException expected) {
      // The context trusts no server, so the handshake ends after the server's part.
    }
  }

  /** Logs a failed handshake, unless the connection has merely ended, as that of a probe does. */
  private void report(Connection connection, @Nullable Throwable failure) {
    if (!(failure instanceof SSLException)
        || warmingUp.remove(connection.channel.remoteAddress())) {
      return;
    }
    String advice = TlsContexts.advice(failure).map(text -> ". " + text).orElse("");
    refusals.warn(
        "a connection from the client {} is closed, because TLS failed: {}",
        connection.address,
        TlsFailures.reason(failure) + advice);
  }

  /**
   * The parts of a session whose size the client chooses. They outlast the handshake.
   *
   * @param listBytes the heap for unusually long lists of server names and signature algorithms
   * @param issuers the client's chain without its first certificate, which a CA has signed
   */
  record RetainedSessionData(long listBytes, List<Certificate> issuers) {
    static final RetainedSessionData NOTHING = new RetainedSessionData(0, List.of());

    /** Blocks while a step of the engine's handshake runs on another thread. */
    static RetainedSessionData by(SSLEngine engine) {
      if (engine instanceof ReferenceCountedOpenSslEngine) {
        return NOTHING; // This engine keeps only bytes, which count as they arrive.
      }
      SSLSession unfinished = engine.getHandshakeSession();
      if (!((unfinished == null ? engine.getSession() : unfinished)
          instanceof ExtendedSSLSession session)) {
        return NOTHING;
      }
      long bytes = (long) Integer.BYTES * session.getPeerSupportedSignatureAlgorithms().length;
      for (SNIServerName name : session.getRequestedServerNames()) {
        bytes += SERVER_NAME_BYTES + 2L * name.getEncoded().length;
      }
      return new RetainedSessionData(Math.max(0, bytes - ORDINARY_LIST_BYTES), issuers(session));
    }

    private static List<Certificate> issuers(SSLSession session) {
      try {
        return Arrays.stream(session.getPeerCertificates()).skip(1).toList();
      } catch (SSLPeerUnverifiedException e) {
        return List.of();
      }
    }
  }

  private static long lengthOf(Certificate certificate) {
    try {
      return certificate.getEncoded().length;
    } catch (CertificateEncodingException e) {
      throw new IllegalStateException("a certificate that was received has an encoding", e);
    }
  }

  /** The TLS of one connection. Confined to the event loop. */
  final class Handler extends SslHandler {
    /** The session and the CAs of the last successful check. */
    private @Nullable SSLSession checkedSession;

    private @Nullable Object checkedTrust;

    private final Connection connection;
    private final Runnable resume;
    private final Handshakes.Client tasks;

    /** The total size of the handshake records that the engine has received. */
    private long handshakeBytes;

    /** Unlike {@link #handshakeBytes}, this includes the encrypted certificates of TLS 1.3. */
    private long bytesUntilEstablished;

    /** Whether the engine has parsed the hello. A hello that waits for its turn is only bytes. */
    private boolean isParsed;

    private RetainedSessionData retained = RetainedSessionData.NOTHING;

    /** The size of the records that have arrived since the handshake and the last data. */
    private int bytesWithoutData;

    private boolean hasDecryptedData;

    private Handler(SSLEngine engine, Connection connection, Handshakes.Client tasks) {
      super(engine, task -> tasks.execute(() -> run(task, engine, connection)));
      this.connection = connection;
      this.tasks = tasks;
      setHandshakeTimeoutMillis(0); // Connections has a timeout that excludes the node's queues.
      resume = () -> connection.decodeAgain(this);
      // Validating a chain leaves its certificates in the JDK's cache, whichever engine received
      // it.
      handshakeFuture().addListener(done -> CertificateCache.unused(unusualBytes()));
      handshakeFuture().addListener(done -> report(connection, done.cause()));
      connection
          .channel
          .closeFuture()
          .addListener(
              closed -> {
                tasks.close();
                keep(RetainedSessionData.NOTHING);
                CertificateCache.unused(handshakeFuture().isSuccess() ? 0 : bytesUntilEstablished);
              });
    }

    /** Netty decrypts one record in each call. */
    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf input, List<Object> unused)
        throws SSLException {
      if (!connection.mayStep(resume)) {
        return;
      }
      int before = input.readableBytes();
      boolean isHandshake = before > 0 && input.getByte(input.readerIndex()) == HANDSHAKE_RECORD;
      boolean isEstablished = handshakeFuture().isSuccess();
      if (isHandshake && isEstablished) {
        // A second handshake would have no deadline, and its memory would not be counted.
        input.skipBytes(before);
        throw new SSLException("renegotiation is not supported");
      }
      hasDecryptedData = false;
      super.decode(context, input, unused);
      int consumed = before - input.readableBytes();
      bytesUntilEstablished += isEstablished ? 0 : consumed;
      if (isHandshake) {
        handshakeBytes += consumed;
      } else if (isEstablished) {
        bytesWithoutData = hasDecryptedData ? 0 : bytesWithoutData + consumed;
        if (bytesWithoutData > MAX_BYTES_WITHOUT_DATA && !engine().isInboundDone()) {
          throw new SSLException("too many records contain no data");
        }
      }
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) throws Exception {
      super.handlerAdded(context);
      context.pipeline().addAfter(context.name(), null, new DataObserver());
    }

    /** Receives the data of a record while {@link #decode} runs. */
    private final class DataObserver extends ChannelInboundHandlerAdapter {
      @Override
      public void channelRead(ChannelHandlerContext context, Object data) {
        hasDecryptedData = true;
        context.fireChannelRead(data);
      }
    }

    private static void run(Runnable task, SSLEngine engine, Connection connection) {
      task.run();
      RetainedSessionData retained = RetainedSessionData.by(engine);
      connection.connections.loop.execute(() -> connection.handshakeAdvanced(retained));
    }

    /** Records what the session holds after a step of the handshake. */
    void parsed(RetainedSessionData now) {
      isParsed = true;
      if (connection.channel.isOpen()) {
        keep(now);
      }
    }

    private void keep(RetainedSessionData now) {
      List<Certificate> before = retained.issuers();
      retained = now;
      chains.remove(before, connection);
      now.issuers().forEach(issuer -> chains.add(issuer, connection));
      for (Certificate issuer : before) {
        Connection payer = chains.payer(issuer);
        if (payer != null) {
          connection.connections.measure(payer);
        } else {
          CertificateCache.unused(lengthOf(issuer));
        }
      }
    }

    int undecodedBytes() {
      return actualReadableBytes();
    }

    int inputCapacity() {
      return internalBuffer().capacity();
    }

    /** Whether the handshake waits for its thread. */
    boolean isQueued() {
      return tasks.isQueued();
    }

    private long unusualBytes() {
      return Math.max(0, bytesUntilEstablished - ORDINARY_HANDSHAKE_BYTES);
    }

    /** The heap for a large handshake and a large session. */
    long bufferedHeap() {
      if (engine() instanceof ReferenceCountedOpenSslEngine) {
        return COPIES_PER_HANDSHAKE_BYTE * unusualBytes();
      }
      boolean isCounted =
          (isParsed || handshakeBytes > LARGE_HELLO_BYTES) && !handshakeFuture().isDone();
      long excess = isCounted ? Math.max(0, handshakeBytes - ORDINARY_HELLO_BYTES) : 0;
      long heap = excess * HEAP_PER_HANDSHAKE_BYTE + retained.listBytes();
      for (Certificate issuer : retained.issuers()) {
        heap += chains.payer(issuer) == connection ? HEAP_PER_HANDSHAKE_BYTE * lengthOf(issuer) : 0;
      }
      return heap;
    }

    /** Whether the certificate has been checked against the current CAs and revocation lists. */
    boolean isChecked() {
      return engine().getSession() == checkedSession
          && settings.trustVersion().equals(checkedTrust);
    }

    /**
     * Whether the client's certificate, if it has one, is still trusted. The handshake alone is not
     * sufficient: a resumed session skips the check, and a connection may stay open for months.
     */
    boolean isTrusted(String address) {
      if (isChecked()) {
        return true;
      }
      SSLSession session = engine().getSession();
      Object trust = settings.trustVersion();
      try {
        Certificate[] chain = session.getPeerCertificates();
        settings.checkClientTrusted(
            Arrays.copyOf(chain, chain.length, X509Certificate[].class), "UNKNOWN");
      } catch (SSLPeerUnverifiedException e) {
        // The handshake has already refused a client that lacks a required certificate.
      } catch (CertificateException e) {
        if (checkedSession != null) {
          LOG.info("closed the connection from {}: {}", address, e.getMessage());
        }
        return false;
      }
      checkedSession = session;
      checkedTrust = trust;
      return true;
    }
  }
}
