package synod.benchmarks.feature;

import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import java.util.stream.Stream;

/** etcd's messages on one gRPC connection. */
record GrpcWire(ManagedChannel channel) implements Wire {
  @Override
  public <Q extends Message, R extends Message> R call(MethodDescriptor<Q, R> method, Q request) {
    return ClientCalls.blockingUnaryCall(channel, method, CallOptions.DEFAULT, request);
  }

  @Override
  public <Q extends Message, R extends Message> Stream<R> open(
      MethodDescriptor<Q, R> method, Q request) {
    ClientCall<Q, R> call = channel.newCall(method, CallOptions.DEFAULT);
    return Wire.stream(ClientCalls.blockingServerStreamingCall(call, request))
        .onClose(() -> call.cancel("the benchmark has read enough", null));
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
