package synod.etcd.rpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import synod.etcd.messages.CampaignRequest;
import synod.etcd.messages.LeaderRequest;
import synod.etcd.messages.LockRequest;
import synod.etcd.messages.ProclaimRequest;
import synod.etcd.messages.RequestOp;
import synod.etcd.messages.ResignRequest;
import synod.etcd.messages.TxnRequest;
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
   * Heap size of the messages and the command for one transaction step, excluding keys and values.
   */
  private static final int STEP_BYTES = 400;

  /** The further keys and range ends that are derived from a lock's name to read its queue. */
  private static final long COPIES_OF_A_NAME = 5;

  /** The size of the collector's regions, as set in {@code scripts/node.jvmopts}. */
  private static final int REGION_BYTES = 4 << 20;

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

  /** The number of bytes to reserve for receiving and executing a request of the given length. */
  static long expected(int length, RequestLimits limits) {
    // JSON is longer than the message that it encodes, and is discarded once it has been parsed.
    return Math.max(length, 2 * heapOf(Math.min(length, limits.maxBytes())));
  }

  /** G1 gives a whole region to an array that fills half of it, including the array's header. */
  private static long heapOf(int bytes) {
    return bytes > REGION_BYTES / 2 - 64 ? Math.max(bytes, REGION_BYTES) : bytes;
  }

  /**
   * The bytes that a parsed request retains until it is answered. Every request is retained twice:
   * as a message for the response and the log of slow requests, and as a command or query.
   */
  static long retainedBy(Message request) {
    long twice = 2 * heapOf(request.getSerializedSize());
    return request instanceof TxnRequest transaction
        ? twice + (long) STEP_BYTES * steps(transaction)
        : twice + COPIES_OF_A_NAME * queueName(request).size() + leaderKey(request).size();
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

  private static int steps(TxnRequest request) {
    int steps = request.getCompareCount();
    for (RequestOp operation : request.getSuccessList()) {
      steps += 1 + steps(operation.getRequestTxn());
    }
    for (RequestOp operation : request.getFailureList()) {
      steps += 1 + steps(operation.getRequestTxn());
    }
    return steps;
  }
}
