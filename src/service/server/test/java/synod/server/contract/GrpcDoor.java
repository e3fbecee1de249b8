package synod.server.contract;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import synod.etcd.messages.CompactionRequest;
import synod.etcd.messages.CompactionResponse;
import synod.etcd.messages.DeleteRangeRequest;
import synod.etcd.messages.DeleteRangeResponse;
import synod.etcd.messages.LeaseGrantRequest;
import synod.etcd.messages.LeaseGrantResponse;
import synod.etcd.messages.LeaseKeepAliveRequest;
import synod.etcd.messages.LeaseKeepAliveResponse;
import synod.etcd.messages.LeaseLeasesRequest;
import synod.etcd.messages.LeaseLeasesResponse;
import synod.etcd.messages.LeaseRevokeRequest;
import synod.etcd.messages.LeaseRevokeResponse;
import synod.etcd.messages.LeaseStatus;
import synod.etcd.messages.LeaseTimeToLiveRequest;
import synod.etcd.messages.LeaseTimeToLiveResponse;
import synod.etcd.messages.PutRequest;
import synod.etcd.messages.PutResponse;
import synod.etcd.messages.RangeRequest;
import synod.etcd.messages.RangeResponse;
import synod.etcd.messages.RangeStreamResponse;
import synod.etcd.messages.RequestOp;
import synod.etcd.messages.TxnRequest;
import synod.etcd.messages.TxnResponse;
import synod.etcd.messages.WatchCreateRequest;
import synod.etcd.messages.WatchRequest;
import synod.etcd.messages.WatchResponse;

final class GrpcDoor implements Door.Full {
  private final ManagedChannel channel;

  GrpcDoor(int port, String token) {
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
    channel =
        NettyChannelBuilder.forAddress("127.0.0.1", port)
            .usePlaintext()
            .flowControlWindow(1 << 20)
            .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
            .build();
  }

  @Override
  public void put(String key, String value) {
    call("KV/Put", putOf(key, value).build(), PutResponse.getDefaultInstance());
  }

  @Override
  public Optional<String> replace(String key, String value) {
    PutResponse response =
        call("KV/Put", putOf(key, value).setPrevKv(true).build(), PutResponse.getDefaultInstance());
    return Optional.of(response.getPrevKv().getValue().toStringUtf8())
        .filter(previous -> response.hasPrevKv());
  }

  @Override
  public void delete(String key) {
    Message request = DeleteRangeRequest.newBuilder().setKey(bytes(key)).build();
    call("KV/DeleteRange", request, DeleteRangeResponse.getDefaultInstance());
  }

  @Override
  public void deleteAll(String prefix) {
    Message request =
        DeleteRangeRequest.newBuilder()
            .setKey(bytes(prefix))
            .setRangeEnd(bytes(Door.endOf(prefix)))
            .build();
    call("KV/DeleteRange", request, DeleteRangeResponse.getDefaultInstance());
  }

  @Override
  public long count(String prefix) {
    Message request = rangeOf(prefix).toBuilder().setCountOnly(true).build();
    return call("KV/Range", request, RangeResponse.getDefaultInstance()).getCount();
  }

  @Override
  public List<String> putAndList(String key, String prefix) {
    Message request =
        TxnRequest.newBuilder()
            .addSuccess(RequestOp.newBuilder().setRequestPut(putOf(key, "")))
            .addSuccess(RequestOp.newBuilder().setRequestRange(rangeOf(prefix)))
            .build();
    return valuesIn(
        call("KV/Txn", request, TxnResponse.getDefaultInstance())
            .getResponses(1)
            .getResponseRange());
  }

  @Override
  public Optional<String> get(String key, boolean isStale) {
    return values(RangeRequest.newBuilder().setKey(bytes(key)).setSerializable(isStale).build())
        .stream()
        .findFirst();
  }

  @Override
  public List<String> list(String prefix) {
    return values(rangeOf(prefix));
  }

  @Override
  public Runnable beginList(String prefix) {
    Iterator<RangeStreamResponse> parts =
        responses("KV/RangeStream", rangeOf(prefix), RangeStreamResponse.getDefaultInstance());
    parts.next();
    return () -> parts.forEachRemaining(part -> {});
  }

  @Override
  public Iterator<String> watch(String key) {
    Message request =
        WatchRequest.newBuilder()
            .setCreateRequest(WatchCreateRequest.newBuilder().setKey(bytes(key)))
            .build();
    Iterator<WatchResponse> responses =
        responses("Watch/Watch", request, WatchResponse.getDefaultInstance());
    if (responses.next().getCancelReason().contains("permission denied")) {
      throw new Denied();
    }
    return Stream.generate(responses::next)
        .takeWhile(response -> !response.getCanceled())
        .flatMap(response -> response.getEventsList().stream())
        .map(event -> event.getKv().getValue().toStringUtf8())
        .iterator();
  }

  @Override
  public void attach(String key, long lease) {
    call("KV/Put", putOf(key, "").setLease(lease).build(), PutResponse.getDefaultInstance());
  }

  @Override
  public long grantLease() {
    Message request = LeaseGrantRequest.newBuilder().setTTL(TTL_SECONDS).build();
    return call("Lease/LeaseGrant", request, LeaseGrantResponse.getDefaultInstance()).getID();
  }

  @Override
  public void renewLease(long lease) {
    Message request = LeaseKeepAliveRequest.newBuilder().setID(lease).build();
    LeaseKeepAliveResponse response =
        call("Lease/LeaseKeepAlive", request, LeaseKeepAliveResponse.getDefaultInstance());
    assertThat(response.getTTL()).isEqualTo(TTL_SECONDS);
  }

  @Override
  public void revokeLease(long lease) {
    Message request = LeaseRevokeRequest.newBuilder().setID(lease).build();
    call("Lease/LeaseRevoke", request, LeaseRevokeResponse.getDefaultInstance());
  }

  @Override
  public List<String> keysOfLease(long lease) {
    Message request = LeaseTimeToLiveRequest.newBuilder().setID(lease).setKeys(true).build();
    return call("Lease/LeaseTimeToLive", request, LeaseTimeToLiveResponse.getDefaultInstance())
        .getKeysList()
        .stream()
        .map(ByteString::toStringUtf8)
        .toList();
  }

  @Override
  public List<Long> leases() {
    Message request = LeaseLeasesRequest.getDefaultInstance();
    return call("Lease/LeaseLeases", request, LeaseLeasesResponse.getDefaultInstance())
        .getLeasesList()
        .stream()
        .map(LeaseStatus::getID)
        .toList();
  }

  @Override
  public void compact(long revision) {
    Message request = CompactionRequest.newBuilder().setRevision(revision).build();
    call("KV/Compact", request, CompactionResponse.getDefaultInstance());
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private static PutRequest.Builder putOf(String key, String value) {
    return PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value));
  }

  private static RangeRequest rangeOf(String prefix) {
    return RangeRequest.newBuilder()
        .setKey(bytes(prefix))
        .setRangeEnd(bytes(Door.endOf(prefix)))
        .build();
  }

  private List<String> values(RangeRequest request) {
    return valuesIn(call("KV/Range", request, RangeResponse.getDefaultInstance()));
  }

  private static List<String> valuesIn(RangeResponse response) {
    return response.getKvsList().stream().map(entry -> entry.getValue().toStringUtf8()).toList();
  }

  private <A extends Message> A call(String name, Message request, A example) {
    try {
      return responses(name, request, example).next();
    } catch (StatusRuntimeException e) {
      throw e.getStatus().getCode() == Status.Code.PERMISSION_DENIED ? new Denied() : e;
    }
  }

  private <A extends Message> Iterator<A> responses(String name, Message request, A example) {
    MethodDescriptor<Message, A> method =
        MethodDescriptor.<Message, A>newBuilder()
            .setType(MethodDescriptor.MethodType.SERVER_STREAMING)
            .setFullMethodName("etcdserverpb." + name)
            .setRequestMarshaller(ProtoUtils.marshaller(request.getDefaultInstanceForType()))
            .setResponseMarshaller(ProtoUtils.marshaller(example))
            .build();
    return ClientCalls.blockingServerStreamingCall(
        channel, method, CallOptions.DEFAULT.withDeadlineAfter(30, TimeUnit.SECONDS), request);
  }
}
