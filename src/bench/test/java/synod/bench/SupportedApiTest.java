package synod.bench;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import synod.client.InternalClient;

/** Checks that docs/api.md, the published Javadoc and the package comments name the same API. */
class SupportedApiTest {
  private static final Pattern TABLE_ROW = Pattern.compile("\\| `(synod\\.[\\w.]+)` \\|");
  private static final Pattern JAVADOC_INCLUDE =
      Pattern.compile("<include>(synod/[\\w/]+)/\\*\\.java</include>");
  private static final String INTERNAL = "<p>Internal API: may change in any release";

  @Test
  void javadocIsPublishedForExactlyTheListedApi() throws IOException {
    assertThat(find(JAVADOC_INCLUDE, "pom.xml"))
        .map(path -> path.replace('/', '.'))
        .isNotEmpty()
        .containsExactlyInAnyOrderElementsOf(find(TABLE_ROW, "docs/api.md"));
  }

  @Test
  void everyListedPackageExists() throws IOException {
    List<Path> files = SourceFile.mainCode();
    for (String name : find(TABLE_ROW, "docs/api.md")) {
      assertThat(files.stream().anyMatch(file -> belongsTo(file, name)))
          .as("%s exists", name)
          .isTrue();
    }
  }

  @Test
  void exactlyTheUnlistedPackagesAreMarkedAsInternal() throws IOException {
    List<String> listed = find(TABLE_ROW, "docs/api.md");
    List<Path> comments =
        SourceFile.mainCode().stream().filter(file -> file.endsWith("package-info.java")).toList();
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
  void publicSignaturesNameOnlySupportedTypes() throws IOException {
    List<String> listed = find(TABLE_ROW, "docs/api.md");
    assertThat(
            new ClassFileImporter()
                .withImportOption(new ArchitectureTest.MainCode()).importPackages(listed).stream()
                    .filter(type -> isSupported(type, listed))
                    .flatMap(type -> type.getMembers().stream())
                    .filter(member -> member.getModifiers().contains(JavaModifier.PUBLIC)))
        .isNotEmpty()
        .allSatisfy(
            member ->
                assertThat(member.getAllInvolvedRawTypes())
                    .as(member.getFullName())
                    .filteredOn(type -> type.getName().startsWith("synod."))
                    .allMatch(type -> isSupported(type, listed)));
  }

  private static boolean isSupported(JavaClass type, List<String> listed) {
    return type.getModifiers().contains(JavaModifier.PUBLIC)
        && !type.isEquivalentTo(InternalClient.class)
        && listed.contains(type.getPackageName());
  }

  /** Returns the source files of the supported API. */
  static List<Path> supportedFiles() throws IOException {
    List<String> listed = find(TABLE_ROW, "docs/api.md");
    return SourceFile.mainCode().stream()
        .filter(file -> !file.endsWith("InternalClient.java"))
        .filter(file -> listed.stream().anyMatch(name -> belongsTo(file, name)))
        .toList();
  }

  private static boolean belongsTo(Path file, String packageName) {
    return file.getParent().endsWith(packageName.replace('.', '/'));
  }

  private static List<String> find(Pattern pattern, String file) throws IOException {
    return pattern.matcher(Files.readString(Path.of(file))).results().map(m -> m.group(1)).toList();
  }
}
