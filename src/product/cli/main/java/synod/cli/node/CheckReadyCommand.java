package synod.cli.node;

import com.typesafe.config.Config;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;
import synod.cli.http.Http;
import synod.cli.http.HttpAnswer;
import synod.cli.io.CancellableWaits;
import synod.node.config.ConfigReader;
import synod.node.security.LocalAccess;
import synod.platform.concurrent.Causes;

/** Queries a node's readiness probe for {@code scripts/service}, whose machine may lack curl. */
@Command(name = "check-ready", hidden = true, description = "Ask a running node whether it serves.")
public final class CheckReadyCommand implements Callable<Integer> {
  /** The timeout covers an election, during which a healthy node is not ready. */
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private static final Duration PAUSE = Duration.ofMillis(200);

  @Spec private CommandSpec spec;

  @Mixin private NodeOptions options;

  @Override
  public Integer call() {
    Config config = options.load();
    LocalAccess access = ConfigReader.localAccess(config);
    String url = ConfigReader.read(config, options.name()).self().url(access.ca().isPresent());
    PrintWriter out = spec.commandLine().getOut();
    try {
      Http http = new Http(TIMEOUT, Optional.empty(), access.trust());
      HttpAnswer answer =
          CancellableWaits.repeat(
              TIMEOUT, PAUSE, () -> http.get(url + "/health/ready"), HttpAnswer::isOk);
      if (answer.isOk()) {
        out.println("serves at " + url);
        return ExitCode.OK;
      }
      out.println("not serving (" + answer.problem() + ")");
    } catch (IOException e) {
      out.println("gives no answer at " + url + " (" + Causes.message(e) + ")");
    }
    return ExitCode.SOFTWARE;
  }
}
