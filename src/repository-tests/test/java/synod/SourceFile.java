package synod;

import com.sun.source.tree.BlockTree;
import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.SourcePositions;
import com.sun.source.util.TreeScanner;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import synod.testsupport.Repository;

/**
 * The size and dependencies of one Java source file.
 *
 * @param usedPackages the packages that the file's imports and qualified names refer to
 * @param methodLines the length of each method, constructor and initializer, without its comment
 *     and annotations; for overloaded methods, the greatest length
 */
record SourceFile(
    Path path, String packageName, Set<String> usedPackages, Map<String, Integer> methodLines) {
  private static final Path SIMULATION = Repository.path("src/simulation/main/java");

  /** Returns the file name without its extension. */
  String name() {
    return path.getFileName().toString().replace(".java", "");
  }

  /** Lists {@code src/MODULE/main/java} of all modules except the simulation. */
  static List<Path> roots() throws IOException {
    try (Stream<Path> modules = Files.list(Repository.path("src"))) {
      return modules
          .map(module -> module.resolve("main/java"))
          .filter(root -> Files.isDirectory(root) && !root.equals(SIMULATION))
          .toList();
    }
  }

  /** Lists the Java files in the {@link #roots}. */
  static List<Path> mainCode() throws IOException {
    List<Path> paths = new ArrayList<>();
    for (Path root : roots()) {
      paths.addAll(javaFiles(root));
    }
    return paths;
  }

  /** Lists the Java files of the simulation. Some of them are in packages of other modules. */
  static List<Path> simulationCode() throws IOException {
    return javaFiles(SIMULATION);
  }

  private static List<Path> javaFiles(Path root) throws IOException {
    try (Stream<Path> files = Files.walk(root)) {
      return files.filter(file -> file.toString().endsWith(".java")).toList();
    }
  }

  static List<SourceFile> parse(List<Path> paths) throws IOException {
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    try (StandardJavaFileManager files =
        compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
      var inputs = files.getJavaFileObjectsFromPaths(paths);
      var task =
          (JavacTask) compiler.getTask(null, files, null, List.of("-proc:none"), null, inputs);
      SourcePositions positions = Trees.instance(task).getSourcePositions();
      List<SourceFile> sources = new ArrayList<>();
      for (CompilationUnitTree unit : task.parse()) {
        Scanner scanner = new Scanner(unit, positions);
        scanner.scan(unit, null);
        sources.add(
            new SourceFile(
                files.asPath(unit.getSourceFile()),
                unit.getPackageName().toString(),
                scanner.usedPackages,
                scanner.methodLines));
      }
      return sources;
    }
  }

  private static final class Scanner extends TreeScanner<Void, Void> {
    private final CompilationUnitTree unit;
    private final SourcePositions positions;
    private final Set<String> usedPackages = new HashSet<>();
    private final Map<String, Integer> methodLines = new HashMap<>();

    Scanner(CompilationUnitTree unit, SourcePositions positions) {
      this.unit = unit;
      this.positions = positions;
    }

    @Override
    public Void visitMemberSelect(MemberSelectTree select, Void unused) {
      char first = select.getIdentifier().charAt(0);
      if (select.getExpression() instanceof MemberSelectTree qualifier
          && (Character.isUpperCase(first) || first == '*')) {
        usedPackages.add(qualifier.toString());
      }
      return super.visitMemberSelect(select, unused);
    }

    @Override
    public Void visitClass(ClassTree type, Void unused) {
      for (Tree member : type.getMembers()) {
        if (member instanceof BlockTree block) {
          measure(block.isStatic() ? "static" : "initializer", firstLine(block), block);
        } else if (member instanceof MethodTree method) {
          int first = firstLine(method);
          for (Tree annotation : method.getModifiers().getAnnotations()) {
            first = lastLine(annotation) + 1;
          }
          measure(method.getName().toString().replace("<init>", "new"), first, method);
        }
      }
      return super.visitClass(type, unused);
    }

    private void measure(String name, int firstLine, Tree tree) {
      methodLines.merge(name, lastLine(tree) - firstLine + 1, Math::max);
    }

    private int firstLine(Tree tree) {
      return (int) unit.getLineMap().getLineNumber(positions.getStartPosition(unit, tree));
    }

    private int lastLine(Tree tree) {
      return (int) unit.getLineMap().getLineNumber(positions.getEndPosition(unit, tree));
    }
  }
}
