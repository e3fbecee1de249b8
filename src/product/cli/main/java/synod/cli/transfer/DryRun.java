package synod.cli.transfer;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ExitCode;
import synod.api.http.io.PercentEncoding;
import synod.cli.io.JsonOutput;
import synod.cli.io.Text;
import synod.cli.kv.Pages;
import synod.cli.remote.StoreCommand;
import synod.cli.transfer.format.Excerpt;
import synod.cli.transfer.format.Row;
import synod.client.ReadOptions;
import synod.client.exception.RefusedException;
import synod.model.KeyRange;
import synod.model.KeyValue;
import synod.model.Reason;
import synod.model.internal.Query;
import synod.model.internal.Selection.Content;

/**
 * Prints how a file differs from the store, with one line or JSON object for each key. The output
 * need not fit into the heap. Not thread-safe.
 */
final class DryRun {
  /** The state of a key that only the store has. */
  private static final String MISSING = "missing";

  /** A terminal shows every changed key, but only so many of each other state. */
  private static final int SHOWN_MAX = 20;

  private static final int BUFFER_CHARACTERS = 32 * 1024;
  private static final String JSON_START = "{\"entries\":[";

  private final StoreCommand command;
  private final Spool rows;
  private final Map<String, Long> counts = new HashMap<>();
  private final StringBuilder output = new StringBuilder();
  private long hidden;

  /**
   * @param rows distinct, and in the order of their keys
   */
  DryRun(StoreCommand command, Spool rows) {
    this.command = command;
    this.rows = rows;
  }

  /**
   * @param prefix where to look for keys that the file lacks; if empty, the directory of all its
   *     keys
   */
  int run(byte[] prefix, boolean ifAbsent) {
    Difference difference =
        new Difference(rows, command.client(), command.timeout(), ifAbsent, this::showRow);
    byte[] scope =
        prefix.length > 0 || rows.size() == 0
            ? prefix
            : Keys.commonDirectory(rows.at(0).key(), rows.last().key());
    String where = scope.length == 0 ? "in the store" : "under " + Excerpt.quoted(scope);
    boolean knowsMissing = showMissing(scope, difference.revision());
    flush();
    long missing = counts.getOrDefault(MISSING, 0L);
    if (!knowsMissing) {
      command.say("you may not read all keys " + where + ", so missing keys are not listed");
    }
    if (hidden > 0) {
      command.say("a pipe or a file also gets " + Text.count(hidden, "further line"));
    }
    if (command.wantsJson()) {
      ObjectNode json =
          difference.addTo(JsonOutput.object().put("keys", rows.size()).put("written", 0));
      json.put(MISSING, knowsMissing ? Long.valueOf(missing) : null);
      command
          .streams()
          .line((counts.isEmpty() ? JSON_START : "") + "]," + json.toString().substring(1));
      return ExitCode.OK;
    }
    String lacks = knowsMissing ? ", and lacks " + Text.count(missing, "key") + " " + where : "";
    return command.print(
        JsonOutput.object(),
        "OK, the file has %s (%s)%s; nothing was written"
            .formatted(Text.count(rows.size(), "key"), difference.text(), lacks));
  }

  private void showRow(Change change, Row row, @Nullable KeyValue stored) {
    if (change == Change.UNCHANGED) {
      show(change.label, row.key(), null, null);
    } else {
      show(change.label, row.key(), stored == null ? null : stored.value(), row.value());
    }
  }

  /** Returns false if the user may not read the keys. Keys with a lease belong into no file. */
  private boolean showMissing(byte[] prefix, long revision) {
    Query.Range all =
        Query.Range.page(KeyRange.withPrefix(prefix), new byte[0], 0, Content.KEYS, revision);
    FileKeys file = new FileKeys(rows.iterator());
    try {
      new Pages(command.client(), command.timeout())
          .read(
              all,
              ReadOptions.LINEARIZABLE,
              page -> {
                for (KeyValue entry : page.entries()) {
                  if (entry.lease() == 0 && !file.contains(entry.key())) {
                    show(MISSING, entry.key(), null, null);
                  }
                }
              });
      return true;
    } catch (RefusedException e) {
      if (e.reason() != Reason.PERMISSION_DENIED) {
        throw e;
      }
      return false;
    }
  }

  /** Looks up ascending keys among sorted rows. */
  private static final class FileKeys {
    private final Iterator<Row> rows;
    private byte[] current = new byte[0];

    FileKeys(Iterator<Row> rows) {
      this.rows = rows;
    }

    boolean contains(byte[] key) {
      while (Arrays.compareUnsigned(current, key) < 0 && rows.hasNext()) {
        current = rows.next().key();
      }
      return Arrays.equals(current, key);
    }
  }

  private void show(String state, byte[] key, byte @Nullable [] stored, byte @Nullable [] value) {
    String separator = counts.isEmpty() ? JSON_START : ",";
    long count = counts.merge(state, 1L, Long::sum);
    if (command.wantsJson()) {
      ObjectNode json = JsonOutput.object().put("state", state);
      put(json, "key", key);
      put(json, "stored", stored);
      put(json, "value", value);
      output.append(separator).append(json);
    } else if (stored == null && command.streams().isForPerson() && count > SHOWN_MAX) {
      hidden++;
    } else {
      boolean isShortened = stored == null && command.streams().isForPerson();
      output.append(state);
      for (byte[] bytes : Arrays.asList(key, stored, value)) {
        if (bytes != null) {
          output.append('\t').append(isShortened ? Excerpt.of(bytes) : Text.printable(bytes));
        }
      }
      output.append(System.lineSeparator());
    }
    if (output.length() > BUFFER_CHARACTERS) {
      flush();
    }
  }

  /** Binary data is Base64, as in an export. */
  private static void put(ObjectNode json, String field, byte @Nullable [] bytes) {
    if (bytes != null) {
      String text = PercentEncoding.text(bytes);
      if (text == null) {
        json.put(field + "64", bytes);
      } else {
        json.put(field, text);
      }
    }
  }

  private void flush() {
    command.streams().text(output.toString());
    output.setLength(0);
  }
}
