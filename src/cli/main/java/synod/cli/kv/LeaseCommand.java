package synod.cli.kv;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import synod.cli.io.Durations;
import synod.cli.io.JsonOutput;
import synod.cli.io.Streams;
import synod.cli.io.Table;
import synod.cli.io.Text;
import synod.cli.remote.ClusterAccess;
import synod.cli.remote.StoreCommand;

/** {@code lease}: grants, shows, renews and revokes leases. */
@Command(
    name = "lease",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "grant|list|show|renew|revoke",
    description = "Manage leases. A lease's keys are deleted when it expires.")
public final class LeaseCommand implements Runnable {
  public static final String LEASES = "/v1/leases";

  @Spec private CommandSpec spec;

  @Override
  public void run() {
    throw new ParameterException(
        spec.commandLine(), "Missing one of grant, list, show, renew, revoke");
  }

  /** The path of a lease. */
  static String path(String id) {
    return LEASES + "/" + Text.percentEncoded(Text.utf8(id));
  }

  private static String seconds(JsonNode millis) {
    return Duration.ofMillis(millis.asLong()).toSeconds() + " s";
  }

  /** Base of the lease commands, with support for paginated lists. */
  private abstract static class Leases extends StoreCommand {
    Leases(ClusterAccess access, Streams streams) {
      super(access, streams);
    }

    /**
     * Reads all pages of a list.
     *
     * @param field the name of the list in each page
     * @return the last page, with its list replaced by the complete list
     */
    final ObjectNode readAll(String path, String field) {
      ArrayNode all = JsonOutput.object().arrayNode();
      String after = "";
      while (true) {
        String target = path + "?limit=1000" + after;
        ObjectNode page =
            (ObjectNode) access().nodes().sendAny("GET", target, timeout()).expectOk().json();
        page.path(field).forEach(all::add);
        if (!page.path("more").asBoolean()) {
          page.set(field, all);
          return page.without(List.of("more", "next"));
        }
        after = "&after=" + page.path("next").asText();
      }
    }
  }

  /** {@code lease grant}. */
  @Command(
      name = "grant",
      sortOptions = false,
      description = {
        "Grant a lease, and print its id.",
        "For example: put workers/7 10.0.0.7 --lease $(scripts/client lease grant 30s)"
      })
  public static final class Grant extends Leases {
    @Parameters(
        paramLabel = "TIME",
        converter = Durations.class,
        description = "The lease's TTL, as in 30s; at least 1s.")
    private Duration ttl;

    public Grant(ClusterAccess access, Streams streams) {
      super(access, streams);
    }

    @Override
    public int run() {
      String target = LEASES + "?ttl=" + ttl.toMillis() + "ms";
      JsonNode granted =
          access().nodes().sendAny(true, "POST", target, null, timeout()).expectWritten().json();
      streams().line(wantsJson() ? granted.toString() : granted.path("lease").asText());
      return ExitCode.OK;
    }
  }

  /** {@code lease list}. */
  @Command(name = "list", sortOptions = false, description = "List the open leases.")
  public static final class Listing extends Leases {
    public Listing(ClusterAccess access, Streams streams) {
      super(access, streams);
    }

    @Override
    public int run() {
      ObjectNode all = readAll(LEASES, "leases");
      if (wantsJson()) {
        streams().line(all.toString());
        return ExitCode.OK;
      }
      List<List<String>> lines = new ArrayList<>(List.of(List.of("LEASE", "TTL", "ENDS IN")));
      for (JsonNode lease : all.path("leases")) {
        lines.add(
            List.of(
                lease.path("lease").asText(),
                seconds(lease.path("ttlMillis")),
                seconds(lease.path("remainingMillis"))));
      }
      streams().line(Table.render(lines));
      return ExitCode.OK;
    }
  }

  /** {@code lease show}. */
  @Command(
      name = "show",
      sortOptions = false,
      description = "Show a lease's remaining TTL and its keys, one per line.")
  public static final class Show extends Leases {
    @Parameters(paramLabel = "ID")
    private String id;

    public Show(ClusterAccess access, Streams streams) {
      super(access, streams);
    }

    @Override
    public int run() {
      ObjectNode lease = readAll(path(id), "keys");
      if (wantsJson()) {
        streams().line(lease.toString());
        return ExitCode.OK;
      }
      say(
          "ends in %s of %s"
              .formatted(seconds(lease.path("remainingMillis")), seconds(lease.path("ttlMillis"))));
      for (JsonNode key : lease.path("keys")) {
        try {
          streams().line(Text.printable(key.path("key64").binaryValue()));
        } catch (IOException e) {
          throw new UncheckedIOException("a node sent invalid Base64", e);
        }
      }
      return ExitCode.OK;
    }
  }

  /** {@code lease renew}. */
  @Command(
      name = "renew",
      sortOptions = false,
      description = "Renew a lease, resetting its TTL. With --keep, renew it continuously.")
  public static final class Renew extends Leases {
    @Parameters(paramLabel = "ID")
    private String id;

    @Option(names = "--keep", description = "Keep it alive until Ctrl-C.")
    private boolean keep;

    public Renew(ClusterAccess access, Streams streams) {
      super(access, streams);
    }

    @Override
    public int run() {
      JsonNode renewed =
          access().nodes().sendAny("POST", path(id) + "/keep-alive", timeout()).expectOk().json();
      Duration ttl = Duration.ofMillis(renewed.path("ttlMillis").asLong());
      streams()
          .line(wantsJson() ? renewed.toString() : "ends in " + seconds(renewed.path("ttlMillis")));
      if (keep) {
        new HeldLease(access().nodes(), id, ttl).keep();
      }
      return ExitCode.OK;
    }
  }

  /** {@code lease revoke}. */
  @Command(
      name = "revoke",
      sortOptions = false,
      description = "Revoke a lease and delete its keys.")
  public static final class Revoke extends Leases {
    @Parameters(paramLabel = "ID")
    private String id;

    public Revoke(ClusterAccess access, Streams streams) {
      super(access, streams);
    }

    @Override
    public int run() {
      JsonNode revoked = access().nodes().sendAny("DELETE", path(id), timeout()).expectOk().json();
      streams()
          .line(
              wantsJson()
                  ? revoked.toString()
                  : "revoked, revision " + revoked.path("revision").asText());
      return ExitCode.OK;
    }
  }
}
