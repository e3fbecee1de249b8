package synod.cli.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import synod.testsupport.Repository;

class HeapGrowthIT {
  private static final long SMALL_MEBIBYTES = 200;
  private static volatile byte[] garbage;

  @Test
  void aBusyHeapThatIsTooLargeForItsLiveDataShrinks() throws Exception {
    Process jvm =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "@" + Repository.path("scripts/node.jvmopts"),
                "-Xmx2g",
                "-XX:InitialHeapSize=1g",
                "-cp",
                System.getProperty("java.class.path"),
                getClass().getName())
            .start();

    assertThat(Long.parseLong(new String(jvm.getInputStream().readAllBytes(), UTF_8)))
        .isLessThan(SMALL_MEBIBYTES);
  }

  /** Causes only young collections, which never shrink the heap, and prints its size in MiB. */
  public static void main(String[] arguments) throws InterruptedException {
    Thread control = new Thread(HeapGrowth::control);
    control.setDaemon(true);
    control.start();
    for (int i = 0; i < 30_000 && mebibytes() >= SMALL_MEBIBYTES; i++) {
      garbage = new byte[1 << 20];
      Thread.sleep(1);
    }
    System.out.print(mebibytes());
  }

  private static long mebibytes() {
    return Runtime.getRuntime().totalMemory() >> 20;
  }
}
