package synod.cli.admin;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import synod.cli.io.ExitCodes;
import synod.cli.io.HttpAnswer;
import synod.cli.io.JsonOutput;
import synod.cli.io.Text;
import synod.cli.io.UsageException;
import synod.cli.kv.LeaseCommand;
import synod.cli.remote.KeptLeases;
import synod.cli.remote.StoreCommand;
import synod.client.SynodClient;
import synod.node.security.SecretFile;
import synod.node.security.Tls;

/** {@code import-etcd}: copies the keys and leases of an etcd cluster. */
@Command(
    name = "import-etcd",
    description = {
      "Copy all keys with their leases from a running etcd, as of one revision.",
      "It can be repeated: only what is missing is written. Existing keys with other values are kept unless"
          + " --mirror is given."
    },
    exitCodeList = {
      "0:this store has all keys of etcd",
      "1:failed, or some keys are too large; copied keys remain",
      "2:wrong usage",
      "4:some keys differ, and were left as they are",
      "5:outcome unknown: run the command again"
    })
public final class ImportEtcdCommand extends StoreCommand {
  private static final Duration REPORT_EVERY = Duration.ofSeconds(10);
  private static final int ALREADY_EXISTS = 409;

  @Parameters(
      paramLabel = "ENDPOINT",
      description = "etcd's client address, as in 10.0.0.1:2379 or https://etcd1:2379.")
  private String endpoint;

  @Option(
      names = "--prefix",
      paramLabel = "KEY",
      defaultValue = "",
      description = "Only keys with this prefix.")
  private String prefix;

  @Option(
      names = "--mirror",
      description = "Overwrite keys that differ, and delete keys that etcd does not have.")
  private boolean mirror;

  @Option(
      names = "--etcd-ca",
      paramLabel = "FILE",
      description = "CA certificate for verifying etcd.")
  private Path ca;

  @Option(
      names = "--etcd-cert",
      paramLabel = "FILE",
      description = "Client certificate for etcd; needs --etcd-key.")
  private Path certificate;

  @Option(names = "--etcd-key", paramLabel = "FILE", description = "The certificate's key.")
  private Path key;

  @Option(
      names = "--etcd-user",
      paramLabel = "NAME",
      description = "User name for etcd; needs --etcd-password-file.")
  private String user;

  @Option(
      names = "--etcd-password-file",
      paramLabel = "FILE",
      description = "File that contains only the password.")
  private Path passwordFile;

  /** The time of the next progress report. */
  private long reportAt = System.nanoTime() + REPORT_EVERY.toNanos();

  @Override
  public String whenCancelled() {
    return ": copied keys remain, and repeating the command resumes the import";
  }

  @Override
  public int run() {
    EtcdSource source = new EtcdSource(address(), tls(), Text.utf8(prefix), timeout());
    if ((user == null) != (passwordFile == null)) {
      throw new UsageException("--etcd-user and --etcd-password-file must be given together");
    }
    if (user != null) {
      source.logIn(user, password());
    }
    EtcdImport.Report report;
    try (SynodClient client = access().connect(timeout());
        KeptLeases kept = new KeptLeases(client)) {
      report =
          new EtcdImport(
                  source, client, kept, this::grant, Text.utf8(prefix), mirror, this::progress)
              .run();
    }
    print(json(report), text(report));
    return complain(report);
  }

  /** Uses HTTP, because the Java client cannot choose the id of a lease. */
  private void grant(long id, Duration ttl) {
    String target = "%s?ttl=%ds&id=%x".formatted(LeaseCommand.LEASES, ttl.toSeconds(), id);
    HttpAnswer answer = access().nodes().sendAny("POST", target, timeout());
    if (answer.status() != ALREADY_EXISTS) {
      answer.expectOk();
    }
  }

  private URI address() {
    String scheme = ca == null ? "http://" : "https://";
    try {
      URI address = URI.create(endpoint.contains("://") ? endpoint : scheme + endpoint);
      if (address.getHost() != null && address.getPort() > 0) {
        return address;
      }
    } catch (IllegalArgumentException e) {
      // Fall through to the error below, which is more helpful than the parser's message.
    }
    throw new UsageException("ENDPOINT must be HOST:PORT or a URL with a port, not " + endpoint);
  }

  private Optional<SSLContext> tls() {
    if ((certificate == null) != (key == null) || certificate != null && ca == null) {
      throw new UsageException(
          "--etcd-cert and --etcd-key must be given together, and need --etcd-ca");
    }
    try {
      return ca == null
          ? Optional.empty()
          : Optional.of(
              certificate == null ? Tls.trusting(ca) : Tls.read(certificate, key, ca).client());
    } catch (IOException e) {
      throw new UsageException(e.getMessage());
    }
  }

  private String password() {
    try {
      return SecretFile.read(passwordFile).strip();
    } catch (IOException e) {
      throw new UsageException("--etcd-password-file: " + e.getMessage());
    }
  }

  private void progress(long keys) {
    if (System.nanoTime() - reportAt >= 0) {
      say(Text.count(keys, "key") + " so far");
      reportAt = System.nanoTime() + REPORT_EVERY.toNanos();
    }
  }

  private String text(EtcdImport.Report report) {
    return "copied %s with %s, as of revision %d; %d already existed%s%s"
        .formatted(
            Text.count(report.written(), "key"),
            Text.count(report.leases(), "lease"),
            report.revision(),
            report.same(),
            mirror ? "; deleted " + report.deleted() : "",
            report.ended() == 0
                ? ""
                : "; skipped " + Text.count(report.ended(), "key") + " whose lease has expired");
  }

  private static ObjectNode json(EtcdImport.Report report) {
    return JsonOutput.object()
        .put("revision", report.revision())
        .put("copied", report.written())
        .put("leases", report.leases())
        .put("same", report.same())
        .put("deleted", report.deleted())
        .put("ended", report.ended())
        .put("differing", report.differing().count())
        .put("tooLarge", report.tooLarge().count());
  }

  private int complain(EtcdImport.Report report) {
    int exitCode = ExitCode.OK;
    if (report.differing().count() > 0) {
      exitCode =
          fail(
              ExitCodes.CONDITION_FAILED,
              "these keys differ and were not changed: "
                  + report.differing()
                  + "; use --mirror to overwrite them");
    }
    if (report.tooLarge().count() > 0) {
      exitCode =
          fail(
              ExitCode.SOFTWARE,
              "not copied, because a key and its value are limited to 32 MiB:  "
                  + report.tooLarge());
    }
    return exitCode;
  }
}
