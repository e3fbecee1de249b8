package synod.server.fuzz;

import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Message;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;
import synod.api.etcd.rpc.EtcdError;
import synod.api.etcd.rpc.Format;
import synod.api.etcd.rpc.GrpcFormat;
import synod.api.etcd.rpc.JsonFormat;
import synod.api.etcd.rpc.RpcCall;
import synod.etcd.messages.ElectionsFile;
import synod.etcd.messages.HealthFile;
import synod.etcd.messages.LocksFile;
import synod.etcd.messages.StoreFile;
import synod.model.internal.RequestLimits;
import synod.testsupport.FuzzTarget;

/** The fuzz targets of the etcd API. The first byte of an input selects the method. */
public final class EtcdFuzzTargets {
  private static final List<Message> REQUESTS =
      Stream.of(
              StoreFile.getDescriptor(),
              LocksFile.getDescriptor(),
              ElectionsFile.getDescriptor(),
              HealthFile.getDescriptor())
          .flatMap(file -> file.getServices().stream())
          .flatMap(service -> service.getMethods().stream())
          .map(EtcdFuzzTargets::emptyRequest)
          .toList();

  public static final List<FuzzTarget> ALL =
      List.of(
          new FuzzTarget("grpc", EtcdError.class, 128, FuzzTarget.SMALL, EtcdFuzzTargets::grpc),
          new FuzzTarget(
              "grpc-gzip",
              EtcdError.class,
              128,
              128 * RpcCall.MAX_UNAUTHENTICATED_BYTES,
              EtcdFuzzTargets::gzip),
          new FuzzTarget(
              "etcd-json", EtcdError.class, 256, 2 * FuzzTarget.SMALL, EtcdFuzzTargets::json));

  private EtcdFuzzTargets() {}

  private static Message emptyRequest(MethodDescriptor method) {
    String type = StoreFile.class.getPackageName() + "." + method.getInputType().getName();
    try {
      return (Message) Class.forName(type).getMethod("getDefaultInstance").invoke(null);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Tries the input as a stream of frames, and as the content of one frame. */
  private static void grpc(byte[] input) {
    try {
      read(new GrpcFormat(RequestLimits.DEFAULT), new byte[0], input);
    } catch (EtcdError e) {
      // Ignored: few random inputs begin with a valid length prefix.
    }
    read(new GrpcFormat(RequestLimits.DEFAULT), GrpcFormat.prefix(input.length - 1), input);
  }

  /** Tries the input as the compressed content of one frame from an unauthenticated caller. */
  private static void gzip(byte[] input) {
    byte[] prefix = GrpcFormat.prefix(input.length - 1);
    prefix[0] = 1;
    read(new GrpcFormat(RequestLimits.DEFAULT, RpcCall.MAX_UNAUTHENTICATED_BYTES), prefix, input);
  }

  private static void json(byte[] input) {
    read(new JsonFormat(RequestLimits.DEFAULT), new byte[0], input);
  }

  private static void read(Format format, byte[] prefix, byte[] input) {
    if (input.length > 0) {
      ByteBuffer body = ByteBuffer.allocate(prefix.length + input.length - 1);
      body.put(prefix).put(input, 1, input.length - 1).flip();
      int length = format.nextRequest(body, true);
      if (length != Format.NONE) {
        format.read(body, length, REQUESTS.get((input[0] & 0xff) % REQUESTS.size()));
      }
    }
  }
}
