package synod.cli.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.VMOption;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class HeapGrowthTest {
  @Test
  void garbageInTheOldGenerationDoesNotGrowTheHeap() throws Exception {
    Process jvm =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "@scripts/node.jvmopts",
                "-Xmx2g",
                "-cp",
                System.getProperty("java.class.path"),
                getClass().getName())
            .start();

    assertThat(Long.parseLong(new String(jvm.getInputStream().readAllBytes(), UTF_8)))
        .as("the heap, in MiB, for 40 MiB of live data")
        .isLessThan(600);
  }

  /** Replaces old values. Every 256th value stays for longer, so that no region becomes empty. */
  public static void main(String[] arguments) {
    Thread control = new Thread(HeapGrowth::control);
    control.setDaemon(true);
    control.start();
    var jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
    while (control.isAlive()
        && jvm.getVMOption(StartupHeap.MIN_FREE).getOrigin() == VMOption.Origin.DEFAULT) {
      Thread.yield();
    }
    byte[][] cached = new byte[6_000][];
    byte[][] kept = new byte[4_000][];
    Random random = new Random(1);
    for (int i = 0; i < 2_000_000; i++) {
      byte[][] values = i % 256 == 0 ? kept : cached;
      values[random.nextInt(values.length)] = new byte[4_000];
    }
    System.out.print(Runtime.getRuntime().totalMemory() >> 20);
  }
}
