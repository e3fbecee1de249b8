package synod.benchmarks.feature;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import java.util.Iterator;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** Carries the messages of etcd's API, as gRPC or as JSON. Thread-safe. */
interface Wire extends AutoCloseable {
  /** Sends one request, and waits for its only response. */
  <Q extends Message, R extends Message> R call(MethodDescriptor<Q, R> method, Q request);

  /** Sends one request, and returns its responses as they arrive. Closing them ends the call. */
  <Q extends Message, R extends Message> Stream<R> open(MethodDescriptor<Q, R> method, Q request);

  @Override
  void close();

  /** Returns the remaining elements, which are read only when they are needed. */
  static <T> Stream<T> stream(Iterator<T> elements) {
    return StreamSupport.stream(
        Spliterators.spliteratorUnknownSize(elements, Spliterator.ORDERED), false);
  }
}
