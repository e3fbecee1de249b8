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
import synod.client.SynodClient;
import synod.logging.Log;
import synod.model.KeyValue;
import synod.platform.concurrent.Causes;

/** Creates the private class loader once, and provides the launcher loaded by it. Thread-safe. */
public final class Launchers {
  private static final String HOSTED = "synod.embedded.hosted.";

  /** The build writes the resource names of the nested jars to this file, separated by commas. */
  private static final String INDEX = "META-INF/synod/libraries.txt";

  /**
   * The directory with a jar of RocksDB's classes, and its native libraries for the common
   * platforms.
   */
  private static final String ROCKSDB = "META-INF/synod/rocksdb/";

  private static @Nullable ReplicaLauncher launcher;

  private Launchers() {}

  public static synchronized ReplicaLauncher get() {
    if (launcher == null) {
      checkModules();
      checkVersion("synod-client", SynodClient.class);
      checkVersion("synod-model", KeyValue.class);
      checkVersion("synod-logging", Log.class);
      checkVersion("synod-platform", Causes.class);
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

  /** The node uses the internals of these modules. Merged jars may have no versions. */
  private static void checkVersion(String artifact, Class<?> member) {
    String needed = Launchers.class.getPackage().getImplementationVersion();
    String found = member.getPackage().getImplementationVersion();
    if (needed != null && found != null && !found.equals(needed)) {
      throw new IllegalStateException(
          "the application has "
              + artifact
              + " "
              + found
              + ", but synod-embedded needs "
              + needed
              + ": import synod-bom to align them");
    }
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
  private static ClassLoader nested(ClassLoader application, List<String> jars) throws IOException {
    boolean isBundled = application.getResource("org/rocksdb/RocksDB.class") == null;
    return NestedJarLoader.open(
        application,
        jars,
        Map.of(HOSTED.replace('.', '/'), "", "librocksdbjni", isBundled ? ROCKSDB : ""),
        Map.of(
            "synod.", application,
            "org.slf4j.", application,
            "ch.qos.logback.", application,
            "org.rocksdb.",
                isBundled
                    ? SharedRocksDb.loader(application, ROCKSDB + "classes.jar")
                    : application));
  }

  private static ClassLoader loader() {
    ClassLoader application = Launchers.class.getClassLoader();
    try (InputStream index = application.getResourceAsStream(INDEX)) {
      if (index == null) {
        // Synod's own tests run before the jar is packaged, with the node on the class path.
        return application;
      }
      List<String> jars = List.of(new String(index.readAllBytes(), UTF_8).strip().split(","));
      return nested(application, jars);
    } catch (IOException e) {
      throw new UncheckedIOException(
          "the libraries of synod-embedded cannot be unpacked into java.io.tmpdir ("
              + System.getProperty("java.io.tmpdir")
              + "): "
              + Causes.message(e),
          e);
    }
  }
}
