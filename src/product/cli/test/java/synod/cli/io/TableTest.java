package synod.cli.io;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TableTest {
  @ParameterizedTest
  @ValueSource(strings = {"several words ", "a,b,", "unbroken"})
  void aLongCellContinuesInItsColumnAndLosesNothing(String part) {
    String cell = part.repeat(40);

    List<String> lines = Table.render(List.of(List.of("n1", cell, "end"))).lines().toList();

    assertThat(lines).allMatch(line -> line.length() <= Table.WIDTH);
    assertThat(lines.get(0)).startsWith("n1  ").endsWith("  end");
    assertThat(lines.get(1)).startsWith("    ");
    assertThat(String.join("", lines).replaceAll("n1|end| ", "")).isEqualTo(cell.replace(" ", ""));
  }
}
