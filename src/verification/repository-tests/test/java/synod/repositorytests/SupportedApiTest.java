package synod.repositorytests;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.source.util.JavacTask;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.lang.model.element.Element;
import javax.lang.model.element.ElementKind;
import javax.lang.model.element.Modifier;
import javax.lang.model.element.TypeElement;
import javax.lang.model.type.TypeMirror;
import javax.lang.model.util.ElementFilter;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.StandardLocation;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import synod.testsupport.Repository;

/**
 * Checks that docs/reference/api.md, the published Javadoc and the package comments name the same
 * API, and that this API is self-contained, returns no null and avoids common class names.
 */
class SupportedApiTest {
  private static final Pattern TABLE_ROW = Pattern.compile("\\| `(synod\\.[\\w.]+)` \\|");
  private static final Pattern JAVADOC_INCLUDE =
      Pattern.compile("<include>(synod/[\\w/]+)/\\*\\.java</include>");
  private static final String INTERNAL = "<p>Internal API: may change in any release";
  private static final Pattern SYNOD_TYPE = Pattern.compile("synod(\\.\\w+)+");

  private static StandardJavaFileManager files;

  /** The supported types, including nested types. */
  private static List<TypeElement> types;

  /**
   * Reads source files, because the starter is not on this module's class path. The compiler's
   * errors about Spring's missing classes are ignored.
   */
  @BeforeAll
  static void readTypes() throws IOException {
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    files = compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8);
    files.setLocationFromPaths(StandardLocation.SOURCE_PATH, roots());
    var inputs = files.getJavaFileObjectsFromPaths(supportedFiles());
    var task =
        (JavacTask) compiler.getTask(null, files, error -> {}, List.of("-proc:none"), null, inputs);
    List<String> listed = find(TABLE_ROW, "docs/reference/api.md");
    types =
        listed.stream()
            .map(name -> task.getElements().getPackageElement(name))
            .flatMap(each -> ElementFilter.typesIn(each.getEnclosedElements()).stream())
            .filter(SupportedApiTest::isVisible)
            .flatMap(SupportedApiTest::withNested)
            .toList();
  }

  @AfterAll
  static void closeFiles() throws IOException {
    files.close();
  }

  @Test
  void javadocIsPublishedForExactlyTheListedApi() throws IOException {
    assertThat(find(JAVADOC_INCLUDE, "pom.xml"))
        .map(path -> path.replace('/', '.'))
        .isNotEmpty()
        .containsExactlyInAnyOrderElementsOf(find(TABLE_ROW, "docs/reference/api.md"));
  }

  @Test
  void everyListedPackageExists() throws IOException {
    List<Path> files = mainCode();
    for (String name : find(TABLE_ROW, "docs/reference/api.md")) {
      assertThat(files.stream().anyMatch(file -> belongsTo(file, name)))
          .as("%s exists", name)
          .isTrue();
    }
  }

  @Test
  void exactlyTheUnlistedPackagesAreMarkedAsInternal() throws IOException {
    List<String> listed = find(TABLE_ROW, "docs/reference/api.md");
    List<Path> comments =
        mainCode().stream().filter(file -> file.endsWith("package-info.java")).toList();
    assertThat(comments)
        .isNotEmpty()
        .allSatisfy(
            file -> {
              if (listed.stream().anyMatch(name -> belongsTo(file, name))) {
                assertThat(file).content().doesNotContain(INTERNAL);
              } else {
                assertThat(file).content().contains(INTERNAL);
              }
            });
  }

  @Test
  void publicSignaturesNameOnlySupportedTypes() {
    List<String> supported = types.stream().map(TypeElement::toString).toList();
    assertThat(supported).contains("synod.client.SynodClient", "synod.spring.SynodLeadership");
    for (TypeElement type : types) {
      List<TypeMirror> signatures = new ArrayList<>(type.getInterfaces());
      signatures.add(type.getSuperclass());
      members(type).forEach(member -> signatures.add(member.asType()));
      assertThat(SYNOD_TYPE.matcher(signatures.toString()).results().map(MatchResult::group))
          .as("types in the signatures of %s", type)
          .isSubsetOf(supported);
    }
  }

  /**
   * A record's components cannot change without breaking its constructor and its patterns, so only
   * arguments may be records.
   */
  @Test
  void resultsAndOptionsCanGainFields() {
    assertThat(types)
        .filteredOn(type -> type.getKind() == ElementKind.RECORD)
        .map(TypeElement::toString)
        .filteredOn(name -> !name.startsWith("synod.akka.") && !name.startsWith("synod.actorkit."))
        .containsExactlyInAnyOrder(
            "synod.model.KeyRange",
            "synod.client.config.ClientSettings.Node",
            "synod.client.config.ClientSettings.User");
  }

  @Test
  void noTypeIsHiddenFromTheJavadocOrPartOfABinaryFormat() throws IOException {
    for (Path file : supportedFiles()) {
      assertThat(file).content().doesNotContain("@hidden", INTERNAL, "ordinals");
    }
  }

  @Test
  void noMethodReturnsNull() {
    assertThat(types)
        .flatMap(type -> ElementFilter.methodsIn(members(type)))
        .filteredOn(method -> method.getReturnType().toString().contains("Nullable"))
        .map(method -> method.getEnclosingElement() + "." + method)
        .isEmpty();
  }

  @Test
  void noTypeHasTheNameOfAClassOfJavaBaseOrJUnit() {
    Module base = Object.class.getModule();
    List<Class<?>> sameNamed = new ArrayList<>();
    for (TypeElement type : types) {
      String name = "." + type.getSimpleName();
      for (String jdk : base.getPackages()) {
        sameNamed.add(base.isExported(jdk) ? Class.forName(base, jdk + name) : null);
      }
      sameNamed.add(Class.forName(Test.class.getModule(), Test.class.getPackageName() + name));
    }
    assertThat(sameNamed)
        .filteredOn(
            type -> type != null && java.lang.reflect.Modifier.isPublic(type.getModifiers()))
        .isEmpty();
  }

  /** Returns a type and its nested types, as far as applications can see them. */
  private static Stream<TypeElement> withNested(TypeElement type) {
    return Stream.concat(
        Stream.of(type),
        ElementFilter.typesIn(members(type)).stream().flatMap(SupportedApiTest::withNested));
  }

  private static List<? extends Element> members(TypeElement type) {
    return type.getEnclosedElements().stream().filter(SupportedApiTest::isVisible).toList();
  }

  private static boolean isVisible(Element element) {
    return element.getModifiers().contains(Modifier.PUBLIC)
        || element.getModifiers().contains(Modifier.PROTECTED);
  }

  /** Returns the source files of the supported API. */
  static List<Path> supportedFiles() throws IOException {
    List<String> listed = find(TABLE_ROW, "docs/reference/api.md");
    return mainCode().stream()
        .filter(file -> listed.stream().anyMatch(name -> belongsTo(file, name)))
        .toList();
  }

  private static boolean belongsTo(Path file, String packageName) {
    return file.getParent().endsWith(packageName.replace('.', '/'));
  }

  private static List<String> find(Pattern pattern, String file) throws IOException {
    return pattern
        .matcher(Files.readString(Repository.path(file)))
        .results()
        .map(m -> m.group(1))
        .toList();
  }

  private static List<Path> roots() {
    return Repository.modules().stream()
        .map(module -> module.resolve("main/java"))
        .filter(Files::isDirectory)
        .toList();
  }

  private static List<Path> mainCode() throws IOException {
    List<Path> paths = new ArrayList<>();
    for (Path root : roots()) {
      try (Stream<Path> files = Files.walk(root)) {
        files.filter(file -> file.toString().endsWith(".java")).forEach(paths::add);
      }
    }
    return paths;
  }
}
