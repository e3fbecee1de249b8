package synod.benchmarks.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
class ProcessesIT {
  @Test
  void theCompilersOfAJvmUsePartOfItsCpuTime() {
    List<Long> self = List.of(ProcessHandle.current().pid());

    assertThat(Processes.compilerCpuNanos(self)).isPositive().isLessThan(Processes.cpuNanos(self));
  }

  @Test
  void anotherProgramHasNoCompilers() throws Exception {
    Process cat = new ProcessBuilder("cat").start();
    try {
      assertThat(Processes.compilerCpuNanos(List.of(cat.pid()))).isNaN();
    } finally {
      cat.destroyForcibly().waitFor();
    }
  }
}
