package synod.api.http.kv;

import static synod.api.http.kv.BatchRequests.areRenewals;
import static synod.api.http.kv.BatchRequests.memory;
import static synod.api.http.kv.BatchRequests.query;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import synod.access.Reserved;
import synod.access.memory.RequestMemory;
import synod.access.read.Slices;
import synod.access.serving.SharedResources;
import synod.access.users.Requirement;
import synod.api.http.io.Authorization;
import synod.api.http.io.Bodies;
import synod.api.http.io.HttpRequest;
import synod.api.http.io.HttpResponse;
import synod.api.http.io.Problem;
import synod.api.http.io.RequestTarget;
import synod.model.bytes.CodecException;
import synod.model.internal.RequestLimits;
import synod.model.request.ClientCodec;
import synod.model.request.Operation;
import synod.model.request.Request;
import synod.net.Exchange;
import synod.net.RequestPipeline;

/**
 * Handles a batch of requests from a Java client: {@code POST /v1/batch}. Small responses that are
 * ready quickly are sent together. The remaining responses follow one at a time, each after the
 * client has read the previous response and memory is available. All linearizable reads ask for
 * their confirmation when the batch begins, so that they share a round trip to a quorum.
 */
public final class BatchHandler {
  public static final String PATH = "/v1/batch";

  private final SharedResources shared;
  private final Bodies bodies;
  private final Authorization authorization;
  private final BatchRefusals refusals;
  private final Duration maxTimeout;

  public BatchHandler(SharedResources shared, Bodies bodies, Authorization authorization) {
    this.shared = shared;
    this.bodies = bodies;
    this.authorization = authorization;
    refusals = new BatchRefusals(shared, authorization);
    maxTimeout = shared.node().requestTimeoutMax();
  }

  /** Whether a request is a batch that is small enough for the reserve for lease renewals. */
  public static boolean mayRenewLeases(Exchange exchange) {
    return exchange.target().equals(PATH)
        && exchange.contentLength() >= 0
        && exchange.contentLength() <= RequestMemory.LARGE_BYTES;
  }

  /**
   * Handles a batch. The route has already checked read permission; write permission is checked
   * here.
   */
  public CompletionStage<HttpResponse> handle(HttpRequest request, RequestTarget target) {
    // The limit for one request also fits every batch, because the client sends a batch larger than
    // 256 KiB only if it consists of a single request.
    RequestLimits limits = shared.limits();
    int largest = shared.store().largestValue() + limits.maxSteps() * ClientCodec.STEP_BYTES;
    request.exchange().scope().setTimeout(maxTimeout); // The actual timeouts are in the body.
    return bodies
        .receive(request, largest, "the batch")
        .thenCompose(body -> new Batch(request, body).start());
  }

  /** A batch on its way from the body to its response. */
  private final class Batch extends RequestPipeline<List<Request>> {
    private final HttpRequest request;
    private final byte[] body;
    private final CompletableFuture<CompletionStage<HttpResponse>> begun =
        new CompletableFuture<>();

    Batch(HttpRequest request, byte[] body) {
      super(request.exchange(), shared.parsers(), Bodies::noRoom);
      this.request = request;
      this.body = body;
    }

    CompletionStage<HttpResponse> start() {
      accept(body.length);
      return begun.thenCompose(response -> response);
    }

    @Override
    protected Supplier<List<Request>> parser() {
      return this::decode;
    }

    private List<Request> decode() {
      try {
        return ClientCodec.decodeRequests(body, shared.limits());
      } catch (CodecException e) {
        throw Problem.invalid("the body is not a batch of requests: " + e.getMessage());
      }
    }

    @Override
    protected long check(List<Request> requests) {
      long writeCount = requests.stream().filter(BatchRequests::isWrite).count();
      // Forbidden writes beside reads are refused one by one, so that the reads still succeed.
      boolean needsWrite =
          writeCount > 0 && (writeCount == requests.size() || request.caller().mayWrite());
      authorization.require(needsWrite ? Requirement.WRITE_KEYS : Requirement.READ_KEYS, request);
      request.exchange().scope().setUrgent(areRenewals(requests));
      requests.stream()
          .map(each -> BatchRequests.timeout(each, maxTimeout))
          .max(Duration::compareTo)
          .ifPresent(request.exchange().scope()::setTimeout);
      return memory(requests, false);
    }

    @Override
    protected void execute(List<Request> requests) {
      long ofWatches = memory(requests, true);
      if (ofWatches > 0 && !request.exchange().scope().holdOpen(ofWatches)) {
        throw Bodies.noRoom();
      }
      begun.complete(answer(request, requests));
    }

    @Override
    protected void refuse(Throwable reason) {
      begun.completeExceptionally(reason);
    }
  }

  private CompletionStage<HttpResponse> answer(HttpRequest request, List<Request> requests) {
    List<Operation> gets =
        requests.stream().map(Request::operation).filter(each -> query(each) != null).toList();
    if (gets.size() <= 1) {
      return new BatchExecution(shared, refusals, request).start(requests);
    }
    // A reply repeats the key that it was asked for.
    long bytes =
        gets.stream().mapToLong(get -> (long) Slices.SMALL_BYTES + ClientCodec.sizeOf(get)).sum();
    return Reserved.within(
            shared.answers(),
            request,
            bytes,
            maxTimeout,
            () -> new BatchExecution(shared, refusals, request).start(requests))
        .thenApply(HttpResponse::of);
  }
}
