package synod.access.memory;

import synod.access.loop.EventLoop;
import synod.node.config.HeapBudget;
import synod.node.health.LimitUse;
import synod.node.health.Refusal;

/**
 * The memory of all clients of a node: one pool each for connections, requests and responses.
 * Requests and responses are apart, because they could otherwise wait for each other forever.
 *
 * @param open the memory for connections, streams and watches
 * @param requests the memory for the requests of authenticated clients
 * @param probes the memory for probes and scrapes without credentials
 * @param unauthenticatedRequests the memory for all other requests
 * @param responses the part of the memory for responses that large responses reserve
 * @param metrics the part for scrapes, which must work while the other responses wait
 * @param unsentBytes the part for small responses that have not been written yet
 * @param limits receives the use of the limits, and the refusals
 */
public record MemoryPools(
    ConnectionMemoryPool open,
    RequestMemory requests,
    RequestMemory probes,
    RequestMemory unauthenticatedRequests,
    MemoryBudget responses,
    MemoryBudget metrics,
    long unsentBytes,
    LimitUse limits) {

  /** Divides a heap of the given size in bytes. */
  public static MemoryPools of(EventLoop loop, long heap, LimitUse limits) {
    long responses = HeapBudget.RESPONSES.of(heap);
    long metrics = Math.min(2 << 20, responses / 8);
    long unsent = responses / 5;
    long unauthenticated = HeapBudget.UNAUTHENTICATED.of(heap);
    ConnectionMemoryPool open = new ConnectionMemoryPool(HeapBudget.OPEN.of(heap), limits::refused);
    Runnable unauthenticatedRefused = () -> limits.refused(Refusal.UNAUTHENTICATED_REQUEST);
    return new MemoryPools(
        open,
        new RequestMemory(
            loop, HeapBudget.REQUESTS.of(heap), open, () -> limits.refused(Refusal.REQUEST)),
        new RequestMemory(loop, unauthenticated / 3, null, unauthenticatedRefused),
        new RequestMemory(loop, unauthenticated / 3 * 2, null, unauthenticatedRefused),
        new MemoryBudget(loop, responses - metrics - unsent, limits::refused),
        new MemoryBudget(loop, metrics, limits::refused),
        unsent,
        limits);
  }

  /** The size in bytes of the whole pool for responses. */
  public long responseBytes() {
    return responses.size() + metrics.size() + unsentBytes;
  }
}
