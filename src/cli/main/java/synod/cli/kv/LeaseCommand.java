package synod.cli.kv;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import synod.cli.io.Durations;
import synod.cli.io.JsonOutput;
import synod.cli.io.Table;
import synod.cli.io.Text;
import synod.cli.io.UsageException;
import synod.cli.io.Waiting;
import synod.cli.remote.StoreCommand;
import synod.client.Lease;
import synod.client.Pending;
import synod.client.SynodClient;

/** {@code lease}: grants, shows, renews and revokes leases. */
@Command(
    name = "lease",
    mixinStandardHelpOptions = true,
    subcommands = {
      LeaseCommand.Grant.class,
      LeaseCommand.Listing.class,
      LeaseCommand.Show.class,
      LeaseCommand.Renew.class,
      LeaseCommand.Revoke.class
    },
    synopsisSubcommandLabel = "grant|list|show|renew|revoke",
    description = "Manage leases. A lease's keys are deleted when it expires.")
public final class LeaseCommand {
  private static final String LEASES = "/v1/leases";

  /** Parses a lease id, which is hexadecimal. */
  static long id(String text) {
    if (!text.matches("0*[1-9a-fA-F]\\p{XDigit}{0,15}")) {
      throw new UsageException(text + " is not a lease id, as printed by lease grant");
    }
    return Long.parseUnsignedLong(text, 16);
  }

  /** Returns the URL path of a lease in the HTTP API. */
  private static String path(String id) {
    return LEASES + "/" + Text.percentEncoded(id);
  }

  private static String seconds(JsonNode millis) {
    return Text.seconds(millis.asLong());
  }

  @Command(
      name = "grant",
      description = {
        "Grant a lease, and print its id.",
        "For example: put workers/7 10.0.0.7 --lease $(scripts/client lease grant 30s)"
      })
  static final class Grant extends StoreCommand {
    @Parameters(
        paramLabel = "TIME",
        converter = Durations.class,
        description = "The lease's TTL, as in 30s; at least 1s.")
    private Duration ttl;

    @Override
    public int run() {
      String target = LEASES + "?ttl=" + ttl.toMillis() + "ms";
      JsonNode granted = access().nodes().write("POST", target, null, timeout());
      return print(granted, granted.path("lease").asText());
    }
  }

  @Command(name = "list", description = "List the open leases.")
  static final class Listing extends StoreCommand {

    @Override
    public int run() {
      ObjectNode all = access().nodes().readAll(LEASES + "?limit=1000", "leases", timeout());
      List<List<String>> lines = new ArrayList<>(List.of(List.of("LEASE", "TTL", "ENDS IN")));
      for (JsonNode lease : all.path("leases")) {
        lines.add(
            List.of(
                lease.path("lease").asText(),
                seconds(lease.path("ttlMillis")),
                seconds(lease.path("remainingMillis"))));
      }
      return print(all, Table.render(lines));
    }
  }

  @Command(name = "show", description = "Show a lease's remaining TTL and its keys, one per line.")
  static final class Show extends StoreCommand {
    @Parameters(paramLabel = "ID")
    private String id;

    @Override
    public int run() {
      ObjectNode lease = access().nodes().readAll(path(id) + "?limit=1000", "keys", timeout());
      if (wantsJson()) {
        streams().line(lease.toString());
        return ExitCode.OK;
      }
      say(
          "ends in %s of %s"
              .formatted(seconds(lease.path("remainingMillis")), seconds(lease.path("ttlMillis"))));
      for (JsonNode key : lease.path("keys")) {
        streams().line(Text.printable(JsonOutput.bytes(key.path("key64"))));
      }
      return ExitCode.OK;
    }
  }

  @Command(name = "renew", description = "Renew a lease, resetting its TTL.")
  static final class Renew extends StoreCommand {
    @Parameters(paramLabel = "ID")
    private String id;

    @Option(names = "--keep", description = "Keep renewing the lease until Ctrl-C.")
    private boolean keep;

    @Override
    public int run() {
      JsonNode renewed = ask("POST", path(id) + "/keep-alive");
      print(renewed, "ends in " + seconds(renewed.path("ttlMillis")));
      return keep ? keepAlive() : ExitCode.OK;
    }

    private int keepAlive() {
      try (SynodClient client = access().connect(timeout())) {
        Pending<Lease> lease = client.keepLease(id(id));
        try {
          return fail(ExitCode.SOFTWARE, Waiting.result(Waiting.result(lease).lost()));
        } finally {
          // Closing the client would otherwise revoke the lease.
          lease.thenAccept(Lease::stopRenewing);
        }
      }
    }
  }

  @Command(name = "revoke", description = "Revoke a lease and delete its keys.")
  static final class Revoke extends StoreCommand {
    @Parameters(paramLabel = "ID")
    private String id;

    @Override
    public int run() {
      JsonNode revoked = ask("DELETE", path(id));
      return print(revoked, "revoked, revision " + revoked.path("revision").asText());
    }
  }
}
