package synod.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.membership.NodeRecord;
import synod.storage.file.Identity;
import synod.storage.log.WriteAheadLog;

class DataQuarantineTest {
  private static final NodeRecord NEXT = NodeRecord.empty("next");
  private static final List<String> FILES =
      List.of(
          "identity",
          "acceptor/data",
          "state/data",
          "state.new/data",
          "checkpoints/data",
          "incoming/data");

  @TempDir Path temporary;
  private int directories;

  /** The start after the crash may crash too, at any of its own steps. */
  @Test
  void afterACrashAtAnyStepTheNextStartFinishesTheMove() throws IOException {
    List<String> steps = new ArrayList<>();
    DataQuarantine.moveAside(damaged(), "synod", "n1", NEXT, steps::add);
    assertThat(steps).startsWith("record", "create").endsWith("identify").hasSize(4 + FILES.size());

    for (int first = 1; first < steps.size(); first++) {
      for (int second = 0; second < Math.max(2, steps.size() - first); second++) {
        Path data = damaged();
        Consumer<String> crash = crashAfter(first);
        Consumer<String> secondCrash = crashAfter(second);
        assertThatThrownBy(() -> DataQuarantine.moveAside(data, "synod", "n1", NEXT, crash))
            .hasMessage("crash");
        assertThatThrownBy(() -> DataQuarantine.finish(data, secondCrash)).hasMessage("crash");

        try (DataDirectory opened = DataDirectory.open(data, "synod", "n1");
            WriteAheadLog log = opened.openAcceptor()) {
          assertThat(opened.identity().membership()).isEqualTo(NEXT);
          assertThat(log.lastSlot()).isZero();
        }
        FILES.forEach(
            file -> assertThat(data.resolve("damaged-1").resolve(file)).hasContent("old"));
        assertThat(data.toFile().list())
            .containsOnly("LOCK", "identity", "acceptor", "state", "damaged-1", "notes");
        assertThat(data.resolve("state/data")).doesNotExist();
      }
    }
  }

  @Test
  void aCrashBeforeTheNewRecordIsWrittenMovesNothing() throws IOException {
    Path data = damaged();
    assertThatThrownBy(() -> DataQuarantine.moveAside(data, "synod", "n1", NEXT, crashAfter(0)))
        .hasMessage("crash");

    DataQuarantine.finish(data, step -> {});

    FILES.forEach(file -> assertThat(data.resolve(file)).hasContent("old"));
    assertThat(data.resolve("damaged-1")).doesNotExist();
  }

  @Test
  void aThirdRepairIsRefusedAndMovesNothing() throws IOException {
    Path data = damaged();
    DataQuarantine.moveAside(data, "synod", "n1", NEXT);
    assertThat(DataQuarantine.whyFull(data)).isEmpty();
    assertThat(DataQuarantine.moveAside(data, "synod", "n1", NEXT)).hasFileName("damaged-2");

    assertThatThrownBy(
            () -> DataQuarantine.moveAside(data, "synod", "n1", NodeRecord.empty("third")))
        .hasMessageContaining("keeps failing");
    assertThat(Identity.read(data).membership()).isEqualTo(NEXT);
    FILES.forEach(file -> assertThat(data.resolve("damaged-1").resolve(file)).hasContent("old"));
  }

  private static Consumer<String> crashAfter(int steps) {
    AtomicInteger left = new AtomicInteger(steps);
    return step -> {
      if (left.getAndDecrement() == 0) {
        throw new IllegalStateException("crash");
      }
    };
  }

  /** Returns a directory with every kind of data, and with a file of the operator. */
  private Path damaged() throws IOException {
    Path data = temporary.resolve("n" + directories++);
    for (String file : FILES) {
      Files.createDirectories(data.resolve(file).getParent());
      Files.writeString(data.resolve(file), "old");
    }
    Files.writeString(data.resolve("notes"), "");
    return data;
  }
}
