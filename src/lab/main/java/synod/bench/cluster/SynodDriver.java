package synod.bench.cluster;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletionStage;
import synod.bench.cluster.Servers.Member;
import synod.bench.load.Driver;
import synod.bench.load.KeyAccess;
import synod.client.RangeQuery;
import synod.client.ReadOptions;
import synod.client.SynodClient;
import synod.client.config.ClientSettings;
import synod.model.KeyRange;

/** Driver that uses Synod's Java client in the same way as an application would. */
public final class SynodDriver implements Driver {
  private final SynodClient client;
  private final ReadOptions reads;

  /**
   * @param nodes the gateways to use
   * @param outstandingMax the maximum number of operations in flight
   */
  SynodDriver(List<Member> nodes, int outstandingMax, boolean stale) {
    ClientSettings.Builder settings = ClientSettings.builder();
    nodes.forEach(
        node -> settings.node(node.name(), node.http().getHostString(), node.http().getPort()));
    if (outstandingMax > settings.build().outstandingMax()) {
      settings.outstandingMax(outstandingMax);
    }
    client = SynodClient.connect(settings.build());
    reads = stale ? ReadOptions.STALE : ReadOptions.LINEARIZABLE;
  }

  @Override
  public void send(KeyAccess operation, Reply reply) {
    CompletionStage<?> done =
        switch (operation.kind()) {
          case PUT -> client.put(operation.key(), operation.value());
          case GET -> client.get(operation.key(), reads);
          case DELETE -> client.delete(operation.key());
          case TXN ->
              client
                  .transaction()
                  .ifExists(new String(operation.key(), StandardCharsets.UTF_8))
                  .put(operation.key(), operation.value())
                  .put(operation.other(), operation.value())
                  .get(RangeQuery.of(KeyRange.of(operation.key())))
                  .commit();
        };
    done.whenComplete(reply::ended);
  }

  @Override
  public void close() {
    client.close();
  }
}
