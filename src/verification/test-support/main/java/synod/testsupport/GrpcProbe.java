package synod.testsupport;

import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import java.util.concurrent.TimeUnit;

/** Makes one gRPC call, for tests that only check whether it is served. */
public final class GrpcProbe {
  private GrpcProbe() {}

  /**
   * Returns the call's status and closes the channel.
   *
   * @param method such as {@code KV/Range}
   */
  public static Status.Code status(ManagedChannel channel, String method, Message request) {
    try {
      ClientCalls.blockingUnaryCall(
          channel,
          MethodDescriptor.<Message, Empty>newBuilder()
              .setType(MethodDescriptor.MethodType.UNARY)
              .setFullMethodName("etcdserverpb." + method)
              .setRequestMarshaller(ProtoUtils.marshaller(request))
              .setResponseMarshaller(ProtoUtils.marshaller(Empty.getDefaultInstance()))
              .build(),
          CallOptions.DEFAULT.withDeadlineAfter(20, TimeUnit.SECONDS),
          request);
      return Status.Code.OK;
    } catch (StatusRuntimeException e) {
      return e.getStatus().getCode();
    } finally {
      channel.shutdownNow();
    }
  }
}
