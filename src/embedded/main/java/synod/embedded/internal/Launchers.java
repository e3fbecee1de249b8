package synod.embedded.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Creates the private class loader once, and provides the launcher loaded by it. Thread-safe. */
public final class Launchers {
  private static final String HOSTED = "synod.embedded.hosted.";

  /** The build writes the resource names of the nested jars to this file, separated by commas. */
  private static final String INDEX = "META-INF/synod/libraries.txt";

  /** The directory with RocksDB's classes and its native libraries for the common platforms. */
  private static final String ROCKSDB = "META-INF/synod/rocksdb/";

  /**
   * The packages that the node shares with the application: the client, the model, the logging
   * libraries, and RocksDB if the application has it.
   */
  private static final List<String> SHARED =
      List.of("synod.", "org.slf4j.", "ch.qos.logback.", "org.rocksdb.");

  private static @Nullable ReplicaLauncher launcher;

  private Launchers() {}

  public static synchronized ReplicaLauncher get() {
    if (launcher == null) {
      checkModules();
      // The logging library must find its configuration before the context class loader changes.
      LoggerFactory.getILoggerFactory();
      try {
        launcher =
            Class.forName(HOSTED + "HostedLauncher", true, loader())
                .asSubclass(ReplicaLauncher.class)
                .getConstructor()
                .newInstance();
      } catch (ReflectiveOperationException | NoClassDefFoundError e) {
        throw new IllegalStateException(
            "synod-embedded is incomplete: package the application with all of its classes and"
                + " META-INF/synod, without minimizing it. If Synod's scripts built the jar,"
                + " build it again with mvn package",
            e);
      }
    }
    return launcher;
  }

  /**
   * Checks for required modules. An automatic module cannot declare its dependencies, so the
   * application must declare them.
   */
  private static void checkModules() {
    List<String> missing =
        Stream.of("java.logging", "java.naming", "jdk.management", "jdk.unsupported")
            .filter(name -> ModuleLayer.boot().findModule(name).isEmpty())
            .toList();
    if (!missing.isEmpty()) {
      throw new IllegalStateException(
          "an embedded replica needs these JDK modules, which module-info.java must require: "
              + String.join(", ", missing));
    }
  }

  /**
   * The application's RocksDB replaces the bundled copy. This supports further platforms, and keeps
   * two versions of the native library out of one process.
   */
  private static Map<String, String> hosted(ClassLoader application) {
    String adapters = HOSTED.replace('.', '/');
    return application.getResource("org/rocksdb/RocksDB.class") == null
        ? Map.of(adapters, "", "org/rocksdb/", ROCKSDB, "librocksdbjni", ROCKSDB)
        : Map.of(adapters, "");
  }

  private static ClassLoader loader() {
    ClassLoader application = Launchers.class.getClassLoader();
    try (InputStream index = application.getResourceAsStream(INDEX)) {
      if (index == null) {
        // Synod's own tests run before the jar is packaged, with the node on the class path.
        return application;
      }
      List<String> jars = List.of(new String(index.readAllBytes(), UTF_8).strip().split(","));
      return NestedJarLoader.open(application, jars, hosted(application), SHARED);
    } catch (IOException e) {
      throw new UncheckedIOException(
          "the libraries of synod-embedded can't be unpacked into java.io.tmpdir ("
              + System.getProperty("java.io.tmpdir")
              + "): "
              + e,
          e);
    }
  }
}
