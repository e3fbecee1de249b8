package synod.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class FreePortsTest {
  @Test
  void processesThatStartAtTheSamePortGetDifferentPorts() {
    FreePorts one = new FreePorts(7);
    FreePorts other = new FreePorts(7);
    List<Integer> ports = new ArrayList<>();

    for (int round = 0; round < 3; round++) {
      ports.addAll(one.take(50));
      ports.addAll(other.take(50));
    }

    assertThat(ports).hasSize(300).doesNotHaveDuplicates();
  }
}
