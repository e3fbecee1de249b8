package synod.etcd.kv;

import java.util.List;
import java.util.concurrent.CompletionStage;
import synod.etcd.messages.RangeResponse;
import synod.etcd.rpc.Answers;
import synod.etcd.rpc.Method.Answer;
import synod.etcd.rpc.Requests;
import synod.model.KeyValue;
import synod.model.Query;
import synod.model.Selection;

/**
 * Answers with a range that has no room in the node's memory: in parts, as fast as the client takes
 * them. The answer's length stands in front of it, so the range is read twice, at one revision.
 * Belongs to the event loop.
 */
final class LargeRange {
  private final RangeReader ranges;
  private final MemberIds ids;
  private final Selection selection;
  private final Answers<?> call;
  private long length;

  /**
   * @param selection in the order of the keys
   */
  LargeRange(RangeReader ranges, MemberIds ids, Selection selection, Answers<?> call) {
    this.ranges = ranges;
    this.ids = ids;
    this.selection = selection;
    this.call = call;
  }

  /**
   * @param revision as in {@link Query.Range}
   */
  CompletionStage<Answer<RangeResponse>> send(long revision, long minRevision) {
    return ranges
        .readParts(
            new Query.Range(selection, revision),
            minRevision,
            call,
            (entries, memory) -> {
              length += part(entries).getSerializedSize();
              memory.release();
              return Requests.DONE;
            })
        .thenCompose(
            whole -> {
              RangeResponse rest =
                  RangeResponse.newBuilder()
                      .setHeader(ids.header(whole.revision()))
                      .setMore(whole.more())
                      .setCount(whole.count())
                      .build();
              call.beginParts(length + rest.getSerializedSize());
              return ranges
                  .readParts(
                      new Query.Range(selection, whole.readAt()),
                      minRevision,
                      call,
                      (entries, memory) -> call.sendPart(part(entries).toByteArray(), memory))
                  .thenCompose(again -> call.sendPart(rest.toByteArray(), null))
                  .thenApply(sent -> Answer.sent());
            });
  }

  /** Messages in protobuf's form can be put together by putting their bytes together. */
  private RangeResponse part(List<KeyValue> entries) {
    return Conversion.answer(selection, new RangeReader.Range(entries, false, 0, 0)).build();
  }
}
