package synod.http.kv;

import com.fasterxml.jackson.core.JsonGenerator;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import synod.http.io.Json;
import synod.model.Transaction;
import synod.model.internal.Query;
import synod.model.internal.Result;
import synod.model.internal.TransactionAnalysis;
import synod.server.read.SlicedJson;
import synod.server.read.Slices;
import synod.store.mvcc.KeySpace;
import synod.store.mvcc.KeyVersion;

/**
 * The body of the response to {@code POST /v1/txn}, including all entries that the transaction's
 * steps read.
 */
final class TransactionSlices implements Slices<byte[]> {
  /** Approximate length of the JSON field names and numbers in an entry or a step result. */
  private static final int ENTRY_BYTES = 200;

  private final KeySpace keys;
  private final Iterator<Transaction.Step> steps;
  private final Iterator<Integer> deleted;
  private final Iterator<Query.Range> reads;
  private final SlicedJson output = new SlicedJson(Json.mapper().getFactory());
  private final List<SlicedJson.Part> planned = new ArrayList<>();
  private long plannedBytes;

  /** The remaining entries of the current step; null between steps. */
  private Iterator<KeyVersion> entries;

  /** Whether the current step's data is no longer stored. */
  private boolean isMissing;

  private boolean isLast;

  /**
   * @param keys null if there is no view
   */
  TransactionSlices(Transaction transaction, Result.Transacted done, KeySpace keys) {
    this.keys = keys;
    boolean succeeded = done.succeeded().get(0);
    steps = (succeeded ? transaction.success() : transaction.failure()).iterator();
    deleted = done.deleted().iterator();
    reads = TransactionAnalysis.reads(transaction, done).iterator();
    planned.add(
        json -> {
          json.writeStartObject();
          json.writeNumberField("revision", done.revision());
          json.writeBooleanField("succeeded", succeeded);
          json.writeArrayFieldStart("results");
        });
  }

  @Override
  public long plan() {
    while (!isLast && plannedBytes < TARGET_BYTES && planned.size() < MAX_ENTRIES) {
      if (entries != null) {
        planEntry();
      } else if (steps.hasNext()) {
        planStep(steps.next());
      } else {
        isLast = true;
        planned.add(
            json -> {
              json.writeEndArray();
              json.writeEndObject();
            });
      }
    }
    return 2 * plannedBytes; // Doubled, because the slice is copied out of its buffer.
  }

  private void planStep(Transaction.Step step) {
    plannedBytes += ENTRY_BYTES;
    planned.add(JsonGenerator::writeStartObject);
    boolean wantsPrevious = step instanceof Transaction.Put put && put.wantPrevious();
    if (step instanceof Transaction.Delete delete) {
      int count = deleted.next();
      planned.add(json -> json.writeNumberField("deleted", count));
      wantsPrevious = delete.wantPrevious();
    }
    if (!wantsPrevious && !(step instanceof Transaction.Read)) {
      planned.add(JsonGenerator::writeEndObject);
      return;
    }
    String name = wantsPrevious ? "previous" : "entries";
    planned.add(json -> json.writeArrayFieldStart(name));
    Query.Range read = reads.next();
    isMissing = keys == null || !keys.has(read);
    entries = isMissing ? Collections.emptyIterator() : keys.range(read).iterator();
  }

  private void planEntry() {
    if (entries.hasNext()) {
      KeyVersion entry = entries.next();
      plannedBytes +=
          ENTRY_BYTES + SlicedJson.base64Length(2L * entry.key().length + entry.valueBytes());
      planned.add(json -> json.writeObject(KeyJson.of(keys.keyValue(entry))));
      return;
    }
    entries = null;
    boolean more = isMissing;
    planned.add(
        json -> {
          json.writeEndArray();
          json.writeBooleanField("more", more);
          json.writeEndObject();
        });
  }

  @Override
  public boolean isLast() {
    return isLast;
  }

  @Override
  public byte[] read() {
    byte[] slice =
        output.slice(
            plannedBytes,
            isLast,
            json -> {
              for (SlicedJson.Part part : planned) {
                part.writeTo(json);
              }
            });
    planned.clear();
    plannedBytes = 0;
    return slice;
  }
}
