package synod.bench.target;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletionStage;
import synod.bench.load.Driver;
import synod.bench.load.KeyAccess;
import synod.client.RangeQuery;
import synod.client.ReadOptions;
import synod.client.SynodClient;
import synod.client.config.ClientSettings;
import synod.model.KeyRange;
import synod.model.Transaction;
import synod.node.config.NodeConfig;

/** Driver that uses Synod's Java client in the same way as an application would. */
public final class SynodDriver implements Driver {
  private final SynodClient client;
  private final ReadOptions reads;

  /** Connects a client with linearizable reads and up to 4,096 operations in flight. */
  public SynodDriver(List<NodeConfig.Node> nodes) {
    this(nodes, 4_096, false);
  }

  /**
   * @param nodes the gateways to use
   * @param outstandingMax the maximum number of operations in flight
   */
  public SynodDriver(List<NodeConfig.Node> nodes, int outstandingMax, boolean stale) {
    ClientSettings.Builder settings = ClientSettings.builder();
    nodes.forEach(node -> settings.node(node.name(), node.host(), node.httpPort()));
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
                  .step(new Transaction.Put(operation.key(), operation.value(), false))
                  .step(new Transaction.Put(operation.other(), operation.value(), false))
                  .get(RangeQuery.of(KeyRange.of(operation.key())))
                  .commit();
        };
    done.whenComplete(
        (answer, failure) -> {
          if (failure == null) {
            reply.succeeded();
          } else {
            reply.failed(failure.getMessage());
          }
        });
  }

  @Override
  public void close() {
    client.close();
  }
}
