package synod.testsupport;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Builds Maven projects that know only Synod's coordinates, against the jars that this build has
 * packaged. It uses a private repository, so Synod's artifacts in the local repository are neither
 * read nor changed. Tests that may run at the same time need different directories.
 */
public final class DownstreamBuild {
  /** Disables the optimizing compiler, which does not pay off in short-lived programs. */
  public static final String SHORT_LIVED = "-XX:TieredStopAtLevel=1";

  private static final Pattern PARENT = Pattern.compile("(?s)<parent>.*?</parent>");

  private final Path directory;
  private final Path repository;

  private DownstreamBuild(Path directory) {
    this.directory = directory;
    this.repository = directory.resolve("repository");
  }

  /** Prepares the repository in the directory. Downloads of earlier runs are kept. */
  public static DownstreamBuild in(Path directory) throws Exception {
    DownstreamBuild build = new DownstreamBuild(directory.toAbsolutePath());
    Path group = Path.of(element("groupId", Repository.path("pom.xml")).replace('.', '/'));
    run(Repository.ROOT, "rm", "-rf", build.repository.resolve(group).toString());
    build.linkLocalRepository(group);
    build.install(group, Repository.ROOT);
    for (Path module : Repository.modules()) {
      build.install(group, module);
    }
    return build;
  }

  /** Links the libraries that have already been downloaded. */
  private void linkLocalRepository(Path except) throws IOException {
    String fallback = System.getProperty("user.home") + "/.m2/repository";
    Path local = Path.of(System.getProperty("localRepository", fallback)).toRealPath();
    try (Stream<Path> files = Files.walk(local)) {
      for (Path file : files.filter(path -> path.toString().matches(".*\\.(jar|pom)")).toList()) {
        Path link = repository.resolve(local.relativize(file));
        if (!file.startsWith(local.resolve(except)) && !Files.exists(link, NOFOLLOW_LINKS)) {
          Files.createDirectories(link.getParent());
          Files.createSymbolicLink(link, file);
        }
      }
    }
  }

  private void install(Path group, Path module) throws IOException {
    String artifact = element("artifactId", module.resolve("pom.xml"));
    String version = element("version", Repository.path("pom.xml"));
    String name = artifact + "-" + version;
    Path target =
        Files.createDirectories(repository.resolve(group).resolve(artifact).resolve(version));
    // The shade plugin writes the POM that is published.
    Path reduced = module.resolve("dependency-reduced-pom.xml");
    Files.copy(
        Files.exists(reduced) ? reduced : module.resolve("pom.xml"), target.resolve(name + ".pom"));
    Path jar = jar(module);
    if (Files.exists(jar)) {
      Files.copy(jar, target.resolve(name + ".jar"));
    }
  }

  /** Returns where the build writes the jar of the module in a directory. */
  public static Path jar(Path module) throws IOException {
    String artifact = element("artifactId", module.resolve("pom.xml"));
    String version = element("version", Repository.path("pom.xml"));
    return module.resolve("target").resolve(artifact + "-" + version + ".jar");
  }

  /** Returns the text of the first such element outside the POM's reference to its parent. */
  private static String element(String name, Path pom) throws IOException {
    String own = PARENT.matcher(Files.readString(pom)).replaceFirst("");
    Matcher element = Pattern.compile("<" + name + ">(.+?)<").matcher(own);
    assertThat(element.find()).as("%s in %s", name, pom).isTrue();
    return element.group(1);
  }

  /** Copies a project's POM and sources into the directory, replacing an earlier copy. */
  public Path copy(Path project) throws Exception {
    Path copy = directory.resolve(project.getFileName());
    run(Repository.ROOT, "rm", "-rf", copy.toString());
    Files.createDirectories(copy);
    run(project, "cp", "-r", "pom.xml", "src", copy.toString());
    return copy;
  }

  /**
   * Runs Maven, which must succeed, and returns its output. It runs online, because a foreign
   * project needs other versions of libraries than Synod's own build. If it cannot find one of
   * Synod's jars, run {@code mvn package -DskipTests} first.
   */
  public String maven(Path project, String... arguments) throws Exception {
    List<String> command = new ArrayList<>();
    command.add(System.getProperty("maven.command", "mvn"));
    command.addAll(List.of("-B", "-q", "-Dmaven.repo.local=" + repository));
    command.addAll(List.of(arguments));
    return run(project, command.toArray(String[]::new));
  }

  /** Returns the {@code java} command of the JDK that runs the test. */
  public static String java() {
    return Path.of(System.getProperty("java.home"), "bin", "java").toString();
  }

  /** Starts a process whose error output is merged into its standard output. */
  public static Process start(Path directory, String... command) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().putIfAbsent("MAVEN_OPTS", SHORT_LIVED);
    return builder.directory(directory.toAbsolutePath().toFile()).redirectErrorStream(true).start();
  }

  /** Runs a command, which must succeed, and returns its output. */
  public static String run(Path directory, String... command) throws Exception {
    Process process = start(directory, command);
    process.getOutputStream().close();
    String printed = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(printed).isZero();
    return printed;
  }
}
