package synod.cli.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import synod.testsupport.Repository;

class StartupHeapIT {
  @Test
  void theHeapOfANodeShrinksAndItsFlagsAreRestored() throws Exception {
    Process jvm =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "@" + Repository.path("scripts/node.jvmopts"),
                "-cp",
                System.getProperty("java.class.path"),
                getClass().getName())
            .start();

    assertThat(new String(jvm.getInputStream().readAllBytes(), UTF_8))
        .isEqualTo("32 MiB, up to 60 % free");
  }

  public static void main(String[] arguments) {
    StartupHeap.shrink(0);
    long after = Runtime.getRuntime().totalMemory() >> 20;
    String free =
        ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
            .getVMOption("MaxHeapFreeRatio")
            .getValue();
    System.out.print(after + " MiB, up to " + free + " % free");
  }
}
