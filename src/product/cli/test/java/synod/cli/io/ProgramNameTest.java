package synod.cli.io;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;

class ProgramNameTest {
  private final ProgramName programName = new ProgramName("/opt/my\\ $/synod");

  @Test
  void quotedCommandsGetTheLaunchersName() {
    StringWriter printed = new StringWriter();
    PrintWriter out = programName.adapting(printed);

    out.println("Run \"synod health\".");
    out.printf("Then %s.", "\"synod\n  member list\"");

    assertThat(printed.toString().lines())
        .containsExactly(
            "Run \"/opt/my\\ $/synod health\".", "Then \"/opt/my\\ $/synod", "  member list\".");
  }

  @Test
  void otherUsesOfTheWordAreKept() {
    String message = "synod: the cluster synod is named \"synod\" in \"synod.cluster.name\"";

    assertThat(programName.adapt(message)).isEqualTo(message);
  }
}
