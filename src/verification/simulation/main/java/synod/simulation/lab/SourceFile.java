package synod.simulation.lab;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/** The text of a Java file, and the methods of its top-level class in their order. */
record SourceFile(String text, List<Method> methods) {
  /**
   * A method whose body, with its braces, lies between the offsets {@code start} and {@code end}.
   */
  record Method(String name, int parameters, boolean isTest, String javadoc, int start, int end) {}

  static SourceFile read(Path file) throws IOException {
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, UTF_8)) {
      JavacTask task =
          (JavacTask)
              compiler.getTask(
                  null, files, null, List.of("-proc:none"), null, files.getJavaFileObjects(file));
      Trees trees = Trees.instance(task);
      CompilationUnitTree unit = task.parse().iterator().next();
      List<Method> methods = new ArrayList<>();
      for (Tree member : ((ClassTree) unit.getTypeDecls().get(0)).getMembers()) {
        if (member instanceof MethodTree method) {
          methods.add(
              new Method(
                  method.getName().toString(),
                  method.getParameters().size(),
                  method.getModifiers().toString().contains("@Test"),
                  Objects.toString(trees.getDocComment(trees.getPath(unit, method)), "").strip(),
                  (int) trees.getSourcePositions().getStartPosition(unit, method.getBody()),
                  (int) trees.getSourcePositions().getEndPosition(unit, method.getBody())));
        }
      }
      return new SourceFile(Files.readString(file), methods);
    }
  }

  /** Returns a method's numbered lines, with an arrow at each marked line. */
  String listing(Method method, List<Integer> marked) {
    List<String> lines = text.substring(0, method.end()).lines().toList();
    StringBuilder listing = new StringBuilder();
    int first = (int) text.substring(0, method.start()).lines().count();
    for (int line = first; line <= lines.size(); line++) {
      listing.append(
          String.format(
              "%s %3d%s%n", marked.contains(line) ? "->" : "  ", line, lines.get(line - 1)));
    }
    return listing.toString();
  }
}
