package synod.client.internal;

import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLHandshakeException;

/** How a connection to a node has failed, for the Java client and the commands alike. */
public enum ConnectionFailure {
  /** The node refuses connections, or its host is unknown. */
  UNREACHABLE,
  /** The connection was not accepted in time. The node or this machine may just be slow. */
  NOT_ACCEPTED,
  /** This side has ended the TLS handshake, usually because of the node's certificate. */
  UNTRUSTED,
  /** The node has ended the TLS handshake. */
  HANDSHAKE_REFUSED,
  NO_ANSWER,
  BROKEN;

  public static ConnectionFailure of(Throwable cause) {
    return switch (cause) {
      case ConnectException _, NoRouteToHostException _, UnknownHostException _ -> UNREACHABLE;
      // The JDK reports an alert from the other side only in the message.
      case SSLHandshakeException _ ->
          String.valueOf(cause.getMessage()).contains("Received fatal alert")
              ? HANDSHAKE_REFUSED
              : UNTRUSTED;
      case TimeoutException _ -> NO_ANSWER;
      default -> BROKEN;
    };
  }

  /** Whether the node cannot have received the request, so that even a write may be repeated. */
  public boolean isNeverSent() {
    return switch (this) {
      case UNREACHABLE, NOT_ACCEPTED, UNTRUSTED, HANDSHAKE_REFUSED -> true;
      case NO_ANSWER, BROKEN -> false;
    };
  }
}
