package synod.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.model.internal.Command;
import synod.model.internal.Result;
import synod.model.request.Outcome;
import synod.storage.SmallDisk;
import synod.testsupport.Background;

class FullDiskStartIT {
  @TempDir Path temporary;

  @Test
  void aNodeThatStartsOnAFullDiskServesOnceThereIsRoom() throws Exception {
    Command put = new Command.Put(new byte[] {1}, new byte[0], Command.Condition.NONE, false);
    try (SmallDisk disk = SmallDisk.mountIn(temporary);
        TestCluster cluster =
            new TestCluster(disk.path(), 1, "synod.limits.low-space-bytes = 0").startAll()) {
      assertThat(cluster.send("n1", put).join()).isInstanceOf(Outcome.Written.class);
      cluster.stop("n1");
      Path filler = disk.path().resolve("filler");
      assertThatThrownBy(() -> Files.write(filler, new byte[SmallDisk.BYTES]))
          .isInstanceOf(IOException.class);

      CompletableFuture<?> started = Background.supply(() -> cluster.start("n1"));
      assertThatThrownBy(() -> started.get(1500, TimeUnit.MILLISECONDS))
          .isInstanceOf(TimeoutException.class);
      Files.delete(filler);

      started.join();
      TestCluster.await(() -> cluster.status("n1").ready(), "the node is ready");
      assertThat(((Outcome.Written) cluster.send("n1", put).join()).result())
          .isEqualTo(new Result.Applied(3, 2, null));
    }
  }
}
