package synod.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.node.config.HeapBudget;

class ClientLimitsTest {
  private static ClientLimits limits(long heap, long descriptors) {
    return new ClientLimits(
        HeapBudget.CONNECTIONS.of(heap) / ClientLimits.CONNECTION_BYTES,
        HeapBudget.STREAMS.of(heap),
        0,
        0,
        descriptors);
  }

  private static long allConnections(ClientLimits limits) {
    return limits.newConnections() + limits.connections() + 2L * limits.monitoringConnections();
  }

  @ParameterizedTest
  @ValueSource(longs = {64, 192, 256, 1_024, 16_384})
  void newAndEstablishedConnectionsTogetherFitTheirBudget(long mebibytes) {
    long heap = mebibytes << 20;
    assertThat(allConnections(limits(heap, 1 << 20)) * ClientLimits.CONNECTION_BYTES)
        .isLessThanOrEqualTo(HeapBudget.CONNECTIONS.of(heap));
  }

  @ParameterizedTest
  @ValueSource(longs = {256, 1_024, 4_096, 20_000, 1 << 20, Integer.MAX_VALUE})
  void connectionsLeaveDescriptorsForTheStorage(long descriptors) {
    ClientLimits limits = limits(64L << 30, descriptors);

    assertThat(descriptors - allConnections(limits))
        .isGreaterThanOrEqualTo(Math.min(ClientLimits.RESERVED_DESCRIPTORS, descriptors / 2));
  }

  @Test
  void theLowestHeapLimitServesScrapersAndProbesAtOnce() {
    assertThat(limits(64L << 20, 20_000).monitoringConnections()).isGreaterThanOrEqualTo(5);
  }

  @Test
  void aHugeHeapAllowsNoMoreConnectionsAndStreamsThanALargeOne() {
    ClientLimits huge = limits(256L << 30, 1 << 20);
    ClientLimits large = limits(8L << 30, 1 << 20);
    assertThat(huge.connections()).isEqualTo(large.connections());
    assertThat(huge.streams()).isEqualTo(large.streams());
    assertThat(huge.minorStreams()).isEqualTo(large.minorStreams());
  }

  @Test
  void aHeapOfOneGibibyteServesFiveThousandWatchingConnections() {
    ClientLimits limits = limits(950L << 20, 20_000);

    assertThat(limits.connections()).isGreaterThan(5_000);
    assertThat(limits.streams()).isGreaterThan(5_000);
  }
}
