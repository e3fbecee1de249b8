package synod.embedded.internal;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.AbstractMap;
import java.util.Map;
import javax.management.InstanceAlreadyExistsException;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import javax.management.StandardMBean;

/**
 * Provides the one class loader of the bundled RocksDB in this JVM. A native library belongs to one
 * class loader, and RocksDB's can be loaded only once per process, so all deployments of all
 * applications must use the same classes.
 *
 * <p>The loader is kept in the platform's MBean server, because that registry outlives a
 * deployment. The loader and its MBean consist only of JDK classes, which any deployment can use.
 * Thread-safe.
 */
final class SharedRocksDb {
  private static final String NAME = "synod.embedded:type=RocksDbClassLoader";

  private SharedRocksDb() {}

  /**
   * @param classes the application's resource with a jar of RocksDB's classes, which is used only
   *     if no earlier deployment has provided them
   */
  static ClassLoader loader(ClassLoader application, String classes) throws IOException {
    MBeanServer registry = ManagementFactory.getPlatformMBeanServer();
    try {
      ObjectName name = new ObjectName(NAME);
      if (!registry.isRegistered(name)) {
        register(registry, name, open(NestedJarLoader.copy(application, classes)));
      }
      return (ClassLoader) registry.getAttribute(name, "Value");
    } catch (JMException e) {
      throw new IllegalStateException("the MBean " + NAME + " cannot be used: " + e, e);
    }
  }

  private static void register(MBeanServer registry, ObjectName name, URLClassLoader loader)
      throws JMException, IOException {
    Map.Entry<String, ClassLoader> entry = new AbstractMap.SimpleImmutableEntry<>("loader", loader);
    try {
      registry.registerMBean(new StandardMBean(entry, Map.Entry.class), name);
    } catch (InstanceAlreadyExistsException simultaneous) {
      loader.close();
    }
  }

  /** Deletes the jar as soon as the loader has opened it, unless the system forbids that. */
  private static URLClassLoader open(Path jar) throws IOException {
    URL[] urls = {jar.toUri().toURL()};
    URLClassLoader loader =
        new URLClassLoader("synod-rocksdb", urls, ClassLoader.getPlatformClassLoader());
    try {
      loader.loadClass("org.rocksdb.RocksDB");
      return loader;
    } catch (ClassNotFoundException e) {
      throw new IOException("the bundled jar of RocksDB has no classes", e);
    } finally {
      if (!jar.toFile().delete()) {
        jar.toFile().deleteOnExit();
      }
    }
  }
}
