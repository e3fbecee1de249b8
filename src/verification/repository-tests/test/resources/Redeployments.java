import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;

/**
 * Deploys an embedded replica twice, each time with a new class loader, as an application server
 * does. The arguments are a data directory and a directory with the application's jars.
 */
public class Redeployments {
  public static void main(String[] arguments) throws Exception {
    deploy(Path.of(arguments[0]), Path.of(arguments[1]));
    Reference<?> second = deploy(Path.of(arguments[0]), Path.of(arguments[1]));
    long deadline = System.nanoTime() + Duration.ofSeconds(60).toNanos();
    while (second.get() != null && deadline - System.nanoTime() > 0) {
      System.gc();
      Thread.sleep(200);
    }
    System.out.println(second.get() == null ? "collected" : "leaked");
  }

  private static Reference<?> deploy(Path data, Path libraries) throws Exception {
    List<URL> jars = new ArrayList<>();
    try (var files = Files.newDirectoryStream(libraries)) {
      for (Path jar : files) {
        jars.add(jar.toUri().toURL());
      }
    }
    try (var loader =
        new URLClassLoader(jars.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
      Class<?> replicas = loader.loadClass("synod.embedded.SynodReplica");
      Object builder = replicas.getMethod("builder", String.class).invoke(null, "n1");
      builder.getClass().getMethod("dataDirectory", Path.class).invoke(builder, data);
      try (var replica = (AutoCloseable) builder.getClass().getMethod("start").invoke(builder)) {
        replicas.getMethod("awaitReady", Duration.class).invoke(replica, Duration.ofMinutes(1));
        Object client = replicas.getMethod("client").invoke(replica);
        Class<?> clients = loader.loadClass("synod.client.SynodClient");
        Object lease =
            clients.getMethod("grantLease", Duration.class).invoke(client, Duration.ofHours(1));
        ((Future<?>) lease).get();
      }
      System.out.println(
          "threads of the application: "
              + Thread.getAllStackTraces().keySet().stream()
                  .filter(thread -> thread.getContextClassLoader() == loader)
                  .toList());
      return new WeakReference<>(loader);
    }
  }
}
