package synod.embedded.internal;

import java.io.File;
import java.io.FileNotFoundException;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.MalformedURLException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLConnection;
import java.net.URLStreamHandler;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.zip.ZipFile;
import org.jspecify.annotations.Nullable;

/**
 * Loads classes and resources from jars that are resources of the application's class loader. The
 * loaded classes see only each other, the JDK and the shared packages, so no library of the
 * application can conflict with them.
 *
 * <p>Unlike relocation, this runs the same bytecode as a standalone node, and keeps the libraries'
 * configuration and service files apart when an application merges its jars. Thread-safe.
 */
final class NestedJarLoader extends ClassLoader {
  static {
    registerAsParallelCapable();
  }

  private static final int COPY_BUFFER_BYTES = 256 << 10;

  private record Library(String name, JarFile jar) {}

  private final ClassLoader application;
  private final List<Library> libraries;
  private final Map<String, String> hosted;
  private final Map<String, ClassLoader> shared;

  /** The jar that last supplied a class of each package. Searching all jars every time is slow. */
  private final Map<String, JarFile> jarOfPackage = new ConcurrentHashMap<>();

  private NestedJarLoader(
      ClassLoader application,
      List<Library> libraries,
      Map<String, String> hosted,
      Map<String, ClassLoader> shared) {
    super("synod-embedded", getPlatformClassLoader());
    this.application = application;
    this.libraries = libraries;
    this.hosted = hosted;
    this.shared = shared;
  }

  /**
   * @param jars the resource names of the nested jars
   * @param hosted the path prefixes of the classes and resources that this loader treats as its own
   *     although they are in no nested jar, each with its directory among the application's
   *     resources
   * @param shared the name prefixes of the classes that come from other loaders, unless a nested
   *     jar has them
   */
  static NestedJarLoader open(
      ClassLoader application,
      List<String> jars,
      Map<String, String> hosted,
      Map<String, ClassLoader> shared)
      throws IOException {
    List<Library> libraries = new ArrayList<>();
    for (String name : jars) {
      libraries.add(new Library(name, unpack(application, name)));
    }
    return new NestedJarLoader(application, libraries, hosted, shared);
  }

  /**
   * Opens a temporary copy of a nested jar. The copy is deleted as soon as it is open, so even a
   * killed process leaves no file behind.
   */
  private static JarFile unpack(ClassLoader application, String name) throws IOException {
    File copy = copy(application, name).toFile();
    return new JarFile(copy, false, ZipFile.OPEN_READ | ZipFile.OPEN_DELETE, Runtime.version());
  }

  /** Copies a nested jar to a temporary file, which the caller must delete. */
  static Path copy(ClassLoader application, String name) throws IOException {
    Path copy = Files.createTempFile("synod-embedded", ".jar");
    // Append to the empty file, because ext4 writes a truncated file to disk when it is closed.
    try (InputStream in = application.getResourceAsStream(name);
        OutputStream out = new FileOutputStream(copy.toFile(), true)) {
      if (in == null) {
        throw new FileNotFoundException(name + " is missing from the application");
      }
      byte[] buffer = new byte[COPY_BUFFER_BYTES];
      for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
        out.write(buffer, 0, count);
      }
      return copy;
    } catch (IOException e) {
      Files.deleteIfExists(copy);
      throw e;
    }
  }

  @Override
  protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
    synchronized (getClassLoadingLock(name)) {
      Class<?> found = findLoadedClass(name);
      if (found == null && !name.startsWith("java.")) {
        found = defineOwn(name);
      }
      return found != null ? found : loadForeign(name);
    }
  }

  private @Nullable Class<?> defineOwn(String name) throws ClassNotFoundException {
    String file = name.replace('.', '/') + ".class";
    try {
      String resource = hostedResource(file);
      byte[] bytes = resource != null ? readHosted(resource) : readNested(file);
      return bytes == null ? null : defineClass(name, bytes, 0, bytes.length);
    } catch (IOException e) {
      throw new ClassNotFoundException(name, e);
    }
  }

  /** Returns the application's resource for a hosted file, or null if the file is not hosted. */
  private @Nullable String hostedResource(String file) {
    for (Map.Entry<String, String> entry : hosted.entrySet()) {
      if (file.startsWith(entry.getKey())) {
        return entry.getValue() + file;
      }
    }
    return null;
  }

  private byte @Nullable [] readHosted(String file) throws IOException {
    try (InputStream in = application.getResourceAsStream(file)) {
      return in == null ? null : in.readAllBytes();
    }
  }

  private byte @Nullable [] readNested(String file) throws IOException {
    String directory = file.substring(0, file.lastIndexOf('/') + 1);
    JarFile likely = jarOfPackage.get(directory);
    byte[] bytes = likely == null ? null : read(likely, file);
    for (int i = 0; bytes == null && i < libraries.size(); i++) {
      JarFile jar = libraries.get(i).jar();
      bytes = read(jar, file);
      if (bytes != null) {
        jarOfPackage.put(directory, jar);
      }
    }
    return bytes;
  }

  private static byte @Nullable [] read(JarFile jar, String file) throws IOException {
    JarEntry entry = jar.getJarEntry(file);
    if (entry == null) {
      return null;
    }
    try (InputStream in = jar.getInputStream(entry)) {
      return in.readNBytes((int) entry.getSize());
    }
  }

  private Class<?> loadForeign(String name) throws ClassNotFoundException {
    if (name.equals("jdk.jfr.FlightRecorder")) {
      // Netty would register a listener there, which keeps an undeployed application in memory.
      throw new ClassNotFoundException(name);
    }
    for (Map.Entry<String, ClassLoader> entry : shared.entrySet()) {
      if (name.startsWith(entry.getKey())) {
        return entry.getValue().loadClass(name);
      }
    }
    Class<?> found = getParent().loadClass(name);
    // The platform class loader can also return application classes from the module path.
    if (found.getClassLoader() != null && found.getClassLoader() != getParent()) {
      throw new ClassNotFoundException(name);
    }
    return found;
  }

  @Override
  protected @Nullable URL findResource(String name) {
    String resource = hostedResource(name);
    if (resource != null) {
      return application.getResource(resource);
    }
    Enumeration<URL> all = findResources(name);
    return all.hasMoreElements() ? all.nextElement() : null;
  }

  @Override
  protected Enumeration<URL> findResources(String name) {
    List<URL> found = new ArrayList<>();
    for (Library library : libraries) {
      JarEntry entry = library.jar().getJarEntry(name);
      if (entry != null) {
        found.add(url(library, entry));
      }
    }
    return Collections.enumeration(found);
  }

  private static URL url(Library library, JarEntry entry) {
    URLStreamHandler handler =
        new URLStreamHandler() {
          @Override
          protected URLConnection openConnection(URL url) {
            return new URLConnection(url) {
              @Override
              public void connect() {}

              @Override
              public InputStream getInputStream() throws IOException {
                return library.jar().getInputStream(entry);
              }
            };
          }
        };
    try {
      return URL.of(
          new URI("synod", null, "/" + library.name() + "!/" + entry.getName(), null), handler);
    } catch (MalformedURLException | URISyntaxException e) {
      throw new IllegalStateException(e);
    }
  }
}
