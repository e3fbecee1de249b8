package synod.api.etcd.rpc;

import static synod.access.memory.MemoryBudget.heapOf;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import java.util.List;
import synod.etcd.messages.CampaignRequest;
import synod.etcd.messages.LeaderRequest;
import synod.etcd.messages.LockRequest;
import synod.etcd.messages.ProclaimRequest;
import synod.etcd.messages.RequestOp;
import synod.etcd.messages.ResignRequest;
import synod.etcd.messages.TxnRequest;
import synod.etcd.messages.WatchRequest;
import synod.model.internal.RequestLimits;

/**
 * Limits the number of objects allocated when a request is parsed. A nested message or a list
 * element takes two bytes on the wire and about a hundred on the heap, so the length of a request
 * does not bound its memory. Each request uses its own instance.
 */
final class ParseBudget {
  /** Maximum nesting of messages, which is also the protobuf library's limit. */
  static final int MAX_DEPTH = 100;

  /**
   * Maximum length of a name, a password or a number, in characters of JSON or bytes of gRPC. No
   * budget counts the copies that parsing makes of such a text, and each can take two bytes per
   * character.
   */
  static final int MAX_TEXT_LENGTH = 64 << 10;

  /** Heap size of the message and the command for one comparison, excluding keys and values. */
  private static final int COMPARISON_BYTES = 400;

  /** The same for one operation of a transaction, including the plan of its response. */
  private static final int OPERATION_BYTES = 600;

  /** The same for an operation that returns keys, whose response also keeps a scan. */
  private static final int READING_OPERATION_BYTES = 1_200;

  /** Heap size of one filter of a watch request, in a list that has room to grow. */
  private static final long FILTER_BYTES = 6;

  /** The further keys and range ends that are derived from a lock's name to read its queue. */
  private static final long COPIES_OF_A_NAME = 5;

  private final EtcdError exceeded;
  private int left;

  ParseBudget(Message example, RequestLimits limits) {
    // Each operation consists of two messages. Allow four per operation here; the exact limit is
    // checked later.
    left = 4 * (example instanceof TxnRequest ? limits : RequestLimits.DEFAULT).maxSteps();
    exceeded = example instanceof TxnRequest ? EtcdError.TOO_MANY_OPERATIONS : EtcdError.TOO_LARGE;
  }

  /**
   * Counts nested messages or list elements before they are allocated.
   *
   * @throws EtcdError if the request has too many
   */
  void spend(int elements) {
    left -= elements;
    if (left < 0) {
      throw exceeded;
    }
  }

  /**
   * The bytes that a parsed request retains until it is answered. Every request is retained twice:
   * as a message for the response and the log of slow requests, and as a command or query.
   */
  static long retainedBy(Message request) {
    int size = request.getSerializedSize();
    long twice = 2 * heapOf(size);
    if (request instanceof TxnRequest transaction) {
      return twice + stepBytes(transaction);
    } else if (request instanceof WatchRequest watch) {
      return twice + FILTER_BYTES * watch.getCreateRequest().getFiltersCount();
    }
    return twice + COPIES_OF_A_NAME * queueName(request).size() + leaderKey(request).size();
  }

  /** The key that a request's command both compares and changes; empty if there is none. */
  private static ByteString leaderKey(Message request) {
    if (request instanceof ProclaimRequest proclaim) {
      return proclaim.getLeader().getKey();
    }
    return request instanceof ResignRequest resign ? resign.getLeader().getKey() : ByteString.EMPTY;
  }

  /** The name of the lock or election whose queue a request reads; empty if there is none. */
  private static ByteString queueName(Message request) {
    if (request instanceof LockRequest lock) {
      return lock.getName();
    } else if (request instanceof CampaignRequest campaign) {
      return campaign.getName();
    }
    return request instanceof LeaderRequest leader ? leader.getName() : ByteString.EMPTY;
  }

  private static long stepBytes(TxnRequest request) {
    return (long) COMPARISON_BYTES * request.getCompareCount()
        + stepBytes(request.getSuccessList())
        + stepBytes(request.getFailureList());
  }

  private static long stepBytes(List<RequestOp> operations) {
    long bytes = 0;
    for (RequestOp operation : operations) {
      boolean returnsKeys =
          operation.hasRequestRange()
              || operation.getRequestPut().getPrevKv()
              || operation.getRequestDeleteRange().getPrevKv();
      bytes += returnsKeys ? READING_OPERATION_BYTES : OPERATION_BYTES;
      bytes += operation.hasRequestTxn() ? stepBytes(operation.getRequestTxn()) : 0;
    }
    return bytes;
  }
}
