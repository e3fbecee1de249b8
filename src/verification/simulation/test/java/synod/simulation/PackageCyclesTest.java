package synod.simulation;

import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Test;

class PackageCyclesTest {
  @Test
  void thePackagesDependInOneDirection() {
    ClassFileImporter main =
        new ClassFileImporter().withImportOption(new ImportOption.DoNotIncludeTests());
    slices()
        .matching("synod.(**)")
        .should()
        .beFreeOfCycles()
        .check(main.importPackages("synod.simulation"));
  }
}
