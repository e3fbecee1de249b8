package synod.client.internal;

import java.io.IOException;
import java.util.Collection;
import java.util.EnumSet;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The cause of a request that no node has served, if connections have failed. */
public final class ConnectionException extends IOException {
  private static final long serialVersionUID = 1L;

  /** A worker that has connections. */
  public interface Source {
    /**
     * Returns the failures since a request was last served; null if there are none. Thread-safe.
     */
    @Nullable ConnectionException connectionFailures();
  }

  private final EnumSet<ConnectionFailure> failures;

  private ConnectionException(EnumSet<ConnectionFailure> failures) {
    super("connections to the nodes have failed: " + failures);
    this.failures = failures;
  }

  /** Returns null unless one of the troubles is that of a connection. */
  public static @Nullable ConnectionException of(Collection<NodeRotation.Trouble> troubles) {
    EnumSet<ConnectionFailure> failures = EnumSet.noneOf(ConnectionFailure.class);
    troubles.stream()
        .map(NodeRotation.Trouble::connection)
        .filter(Objects::nonNull)
        .forEach(failures::add);
    return failures.isEmpty() ? null : new ConnectionException(failures);
  }

  /** Returns the failures of connections among the causes of an exception. */
  public static Set<ConnectionFailure> among(@Nullable Throwable failure) {
    return switch (failure) {
      case null -> Set.of();
      case ConnectionException found -> Set.copyOf(found.failures);
      default -> among(failure.getCause());
    };
  }
}
