package synod.spring.diagnostics;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.core.annotation.Order;

/** A mistake in the application's configuration, with the action that corrects it. */
public final class StartupException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final String description;
  private final String action;

  public StartupException(String description, String action) {
    this(description, action, null);
  }

  public StartupException(String description, String action, @Nullable Throwable cause) {
    super(description, cause);
    this.description = description;
    this.action = action;
  }

  /** Precedes Boot's analyzers, which would report a cause without its context. */
  @Order(0)
  static final class Analyzer extends AbstractFailureAnalyzer<StartupException> {
    @Override
    protected FailureAnalysis analyze(Throwable failure, StartupException cause) {
      return new FailureAnalysis(cause.description, cause.action, cause);
    }
  }
}
