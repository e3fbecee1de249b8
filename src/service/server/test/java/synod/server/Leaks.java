package synod.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.util.ResourceLeakDetector;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import synod.store.backend.OrderedStore;
import synod.store.backend.StoreReader;

/** Finds the buffers, views and cursors that a server has not released. Thread-safe. */
final class Leaks {
  private final ResourceLeakDetector.Level level = ResourceLeakDetector.getLevel();

  /** Netty's reports of the buffers that became garbage without having been released. */
  private final Queue<String> buffers = new ConcurrentLinkedQueue<>();

  /** The open snapshots and cursors, with the places where they were opened. */
  private final Map<Object, Throwable> open = new ConcurrentHashMap<>();

  Leaks() {
    ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.PARANOID);
    ByteBufUtil.setLeakListener((type, records) -> buffers.add(records));
  }

  /** Returns a store whose snapshots and cursors are tracked. A view holds a snapshot. */
  OrderedStore tracking(OrderedStore store) {
    return tracking(OrderedStore.class, store);
  }

  private <T> T tracking(Class<T> type, Object target) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) -> {
              if (method.getName().equals("close")) {
                open.remove(target);
              }
              try {
                return opened(method.getReturnType(), method.invoke(target, arguments));
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            }));
  }

  private Object opened(Class<?> type, Object result) {
    if (type != OrderedStore.Snapshot.class && type != StoreReader.Cursor.class) {
      return result;
    }
    open.put(result, new Throwable("this " + type.getSimpleName() + " is still open"));
    return tracking(type, result);
  }

  /** Fails if anything has leaked. The server's threads must have ended. */
  void check() {
    // Netty notices a leak when it allocates a buffer after the leaked one has been collected.
    System.gc();
    ByteBufAllocator.DEFAULT.buffer(1).release();
    ResourceLeakDetector.setLevel(level);
    assertThat(buffers).as("leaked buffers").isEmpty();
    for (Throwable opening : open.values()) {
      throw new AssertionError("a view or a cursor has leaked", opening);
    }
  }
}
