package synod.repositorytests;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.ModifiersTree;
import com.sun.source.tree.ParameterizedTypeTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.JavacTask;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import javax.lang.model.element.Modifier;
import javax.tools.JavaCompiler;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import synod.testsupport.Repository;

/**
 * Checks that the supported API still has every declaration of every release of this major version.
 * The option {@code -Drecord.release=VERSION} adds the baseline of a new release.
 */
class ApiBaselineTest {
  private static final Path BASELINES =
      Repository.path("src/verification/repository-tests/test/api");

  private final Set<String> declarations = new TreeSet<>();

  @Test
  void noReleasedDeclarationIsRemovedOrChanged() throws IOException {
    parse(SupportedApiTest.supportedFiles());
    String version = System.getProperty("record.release");
    if (version != null) {
      Files.write(Files.createDirectories(BASELINES).resolve(version + ".txt"), declarations);
    }
    assertThat(declarations)
        .contains(
            "synod.embedded.SynodReplica: boolean awaitReady(Duration) throws InterruptedException");
    try (Stream<Path> files = Files.list(BASELINES)) {
      assertThat(files)
          .isNotEmpty()
          .allSatisfy(
              baseline ->
                  assertThat(Files.readAllLines(baseline))
                      .isNotEmpty()
                      .filteredOn(line -> !declarations.contains(line))
                      .as("declarations of %s that no longer exist", baseline)
                      .isEmpty());
    }
  }

  /** Reads source files, so that the result does not depend on which modules have been built. */
  private void parse(List<Path> paths) throws IOException {
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    try (var files = compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
      var inputs = files.getJavaFileObjectsFromPaths(paths);
      var task = (JavacTask) compiler.getTask(null, files, null, null, null, inputs);
      for (CompilationUnitTree unit : task.parse()) {
        for (Tree tree : unit.getTypeDecls()) {
          if (tree instanceof ClassTree type && isVisible(type.getModifiers(), false)) {
            add(unit.getPackageName() + "." + type.getSimpleName(), type);
          }
        }
      }
    }
  }

  private void add(String name, ClassTree type) {
    declarations.add(name);
    Stream.concat(Stream.ofNullable(type.getExtendsClause()), type.getImplementsClause().stream())
        // A type that gains type arguments is still its raw type.
        .flatMap(
            each ->
                each instanceof ParameterizedTypeTree generic
                    ? Stream.of(each, generic.getType())
                    : Stream.of(each))
        .forEach(supertype -> declarations.add(name + " is a " + supertype));
    boolean isInterface = type.getKind() == Tree.Kind.INTERFACE;
    if ((isInterface || type.getKind() == Tree.Kind.CLASS)
        && Collections.disjoint(
            type.getModifiers().getFlags(), Set.of(Modifier.FINAL, Modifier.SEALED))) {
      // A further abstract method would break the subtypes that users have written.
      declarations.add(name + " can be extended by implementing " + abstractMethods(type));
    }
    for (Tree member : type.getMembers()) {
      if (member instanceof ClassTree inner && isVisible(inner.getModifiers(), isInterface)) {
        add(name + "." + inner.getSimpleName(), inner);
      } else if (member instanceof MethodTree method
          && isVisible(method.getModifiers(), isInterface)) {
        declarations.add(name + ": " + signature(method));
      } else if (member instanceof VariableTree field
          && (isVisible(field.getModifiers(), isInterface) || isComponent(field, type))) {
        declarations.add(name + ": " + field.getType() + " " + field.getName());
      }
    }
  }

  private static List<String> abstractMethods(ClassTree type) {
    return type.getMembers().stream()
        .flatMap(member -> member instanceof MethodTree method ? Stream.of(method) : Stream.empty())
        .filter(method -> method.getBody() == null)
        .map(ApiBaselineTest::signature)
        .sorted()
        .toList();
  }

  private static String signature(MethodTree method) {
    return (method.getModifiers().getFlags().contains(Modifier.STATIC) ? "static " : "")
        + (method.getReturnType() == null ? "new" : method.getReturnType() + " " + method.getName())
        + method.getParameters().stream()
            .map(parameter -> parameter.getType().toString())
            .collect(joining(", ", "(", ")"))
        + (method.getThrows().isEmpty() ? "" : " throws " + method.getThrows());
  }

  private static boolean isComponent(VariableTree field, ClassTree type) {
    return type.getKind() == Tree.Kind.RECORD
        && !field.getModifiers().getFlags().contains(Modifier.STATIC);
  }

  private static boolean isVisible(ModifiersTree modifiers, boolean isInInterface) {
    Set<Modifier> flags = modifiers.getFlags();
    return flags.contains(Modifier.PUBLIC)
        || flags.contains(Modifier.PROTECTED)
        || (isInInterface && !flags.contains(Modifier.PRIVATE));
  }
}
