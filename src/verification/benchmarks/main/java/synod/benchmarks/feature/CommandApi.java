package synod.benchmarks.feature;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import synod.torture.machine.Shell;

/** A store's command line. Each call starts a process, as a shell script would. */
abstract class CommandApi implements Api.History, Api.Backups, Api.Scripts {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final String program;
  private final List<String> options;
  private final Path directory;

  /**
   * @param directory receives the temporary files
   * @param options the options of every command
   */
  private CommandApi(Path directory, String program, String... options) {
    this.directory = directory;
    this.program = program;
    this.options = List.of(options);
  }

  /** Starts a command, whose arguments are separated by spaces. */
  private Process start(String arguments, ProcessBuilder.Redirect errors) throws IOException {
    List<String> command = new ArrayList<>(List.of(arguments.split(" ", -1)));
    // scripts/synod chooses the JVM's flags by its first argument.
    command.addFirst(program);
    command.addAll(options);
    ProcessBuilder builder = new ProcessBuilder(command).directory(directory.toFile());
    builder.environment().put("SYNOD_BUILD", "never");
    return builder.redirectError(errors).start();
  }

  /** Returns the standard output of a command that must succeed. */
  final String run(String arguments, String input) throws IOException {
    Path errors = Files.createTempFile(directory, "errors", null);
    Process process = start(arguments, ProcessBuilder.Redirect.to(errors.toFile()));
    try {
      // The command may answer before it has read all of its input.
      Thread.startVirtualThread(() -> Calls.unchecked(() -> feed(process, input)));
      String output = new String(process.getInputStream().readAllBytes(), UTF_8);
      if (Calls.unchecked(process::waitFor) != 0) {
        throw new IOException(program + " failed: " + Files.readString(errors).strip());
      }
      return output;
    } finally {
      process.destroy();
      Files.delete(errors);
    }
  }

  private static Process feed(Process process, String input) throws IOException {
    try (OutputStream stdin = process.getOutputStream()) {
      stdin.write(input.getBytes(UTF_8));
    }
    return process;
  }

  final JsonNode json(String arguments, String input) throws IOException {
    return JSON.readTree(run(arguments, input));
  }

  /** Returns the lines of a command that runs until the stream is closed. */
  final Stream<String> lines(String arguments) throws IOException {
    Process process = start(arguments, ProcessBuilder.Redirect.DISCARD);
    return process.inputReader(UTF_8).lines().onClose(process::destroyForcibly);
  }

  /** Runs a command that takes the name of a new file, and returns the file's content. */
  final byte[] save(String arguments) throws IOException {
    Path file = directory.resolve("backup.db");
    run(arguments + " " + file.getFileName(), "");
    byte[] content = Files.readAllBytes(file);
    Files.delete(file);
    return content;
  }

  private static String puts(List<Entry> entries) {
    return entries.stream()
        .map(entry -> "put " + entry.key() + " " + entry.value() + "\n")
        .collect(joining());
  }

  /** Returns an option with a number, or nothing for the default of 0. */
  private static String option(String name, long value) {
    return value == 0 ? "" : " --" + name + "=" + value;
  }

  @Override
  public final void close() {}

  /** {@code scripts/synod}. */
  static final class Synod extends CommandApi {
    Synod(String url, Path directory) {
      super(directory, Shell.script("synod"), "--http=" + url);
    }

    private long number(String field, String arguments) throws IOException {
      return json(arguments + " --json", "").path(field).asLong();
    }

    @Override
    public long put(String key, String value) throws IOException {
      return number("revision", "put " + key + " " + value);
    }

    @Override
    public long swap(String key, long revision, String value) throws IOException {
      return number("revision", "cas " + key + " " + revision + " " + value);
    }

    @Override
    public String get(String key, long revision, boolean isStale) throws IOException {
      String options = option("revision", revision) + (isStale ? " --stale" : "");
      return run("get " + key + options, "").strip();
    }

    private static String listOf(Range range) {
      return "list --from=%s --to=%s".formatted(range.from(), range.to())
          + option("limit", range.limit())
          + option("revision", range.revision())
          + (range.keysOnly() ? " --keys-only" : "");
    }

    @Override
    public List<Entry> list(Range range) throws IOException {
      return Pages.entries(
          json(listOf(range) + (range.limit() == 0 ? " --all" : "") + " --json", ""));
    }

    @Override
    public long count(Range range) throws IOException {
      return number("count", listOf(range) + " --count");
    }

    @Override
    public long delete(Range range) throws IOException {
      return number("deleted", "delete --prefix " + range.prefix());
    }

    @Override
    public Stream<Entry> watch(Range range) throws IOException {
      return lines("watch " + range.prefix() + option("from", range.revision()))
          .map(line -> line.split("\t", -1))
          .map(fields -> new Entry(fields[2], fields[3]));
    }

    @Override
    public byte[] backup() throws IOException {
      return save("backup");
    }

    @Override
    public void load(List<Entry> entries) throws IOException {
      run("console", puts(entries));
    }
  }

  /** {@code etcdctl}. */
  static final class Etcdctl extends CommandApi {
    /** etcd's default for {@code --max-txn-ops}. */
    private static final int TXN_OPS_MAX = 128;

    Etcdctl(Path program, String url, Path directory) {
      super(directory, program.toString(), "--endpoints=" + url, "--write-out=json");
    }

    private long write(String arguments, String input) throws IOException {
      return json(arguments, input).at("/header/revision").asLong();
    }

    @Override
    public long put(String key, String value) throws IOException {
      return write("put " + key + " " + value, "");
    }

    @Override
    public long swap(String key, long revision, String value) throws IOException {
      String condition = "mod(\"" + key + "\") = \"" + revision + "\"\n";
      return write("txn", condition + "\n" + puts(List.of(new Entry(key, value))) + "\n\n");
    }

    private List<Entry> entries(String arguments) throws IOException {
      return json(arguments, "")
          .path("kvs")
          .valueStream()
          .map(stored -> Pages.entry(stored, "key", "value"))
          .toList();
    }

    @Override
    public String get(String key, long revision, boolean isStale) throws IOException {
      String options = option("rev", revision) + (isStale ? " --consistency=s" : "");
      return entries("get " + key + options).getFirst().value();
    }

    private static String getOf(Range range) {
      return "get %s %s".formatted(range.from(), range.to())
          + option("limit", range.limit())
          + option("rev", range.revision())
          + (range.keysOnly() ? " --keys-only" : "");
    }

    @Override
    public List<Entry> list(Range range) throws IOException {
      return entries(getOf(range));
    }

    @Override
    public long count(Range range) throws IOException {
      return json(getOf(range.first(1)), "").path("count").asLong();
    }

    @Override
    public long delete(Range range) throws IOException {
      return json("del --prefix " + range.prefix(), "").path("deleted").asLong();
    }

    @Override
    public Stream<Entry> watch(Range range) throws IOException {
      return lines("watch --prefix " + range.prefix() + option("rev", range.revision()))
          .flatMap(line -> Calls.unchecked(() -> JSON.readTree(line)).path("Events").valueStream())
          .map(event -> Pages.entry(event.path("kv"), "key", "value"));
    }

    @Override
    public byte[] backup() throws IOException {
      return save("snapshot save");
    }

    @Override
    public void load(List<Entry> entries) throws IOException {
      for (List<Entry> txn : entries.stream().gather(Gatherers.windowFixed(TXN_OPS_MAX)).toList()) {
        write("txn", "\n" + puts(txn) + "\n\n");
      }
    }
  }
}
