package synod.benchmarks.cluster;

import java.util.List;
import java.util.concurrent.CompletionStage;
import synod.benchmarks.cluster.Servers.Member;
import synod.benchmarks.load.Driver;
import synod.benchmarks.load.KeyAccess;
import synod.client.ReadOptions;
import synod.client.SynodClient;
import synod.client.config.ClientSettings;

/** Driver that uses Synod's Java client in the same way as an application would. */
public final class SynodDriver implements Driver {
  private final SynodClient client;

  /**
   * @param nodes the gateways to use
   * @param outstandingMax the maximum number of operations in flight
   */
  SynodDriver(List<Member> nodes, int outstandingMax) {
    ClientSettings.Builder settings = ClientSettings.builder();
    nodes.forEach(
        node ->
            settings.node(node.name(), node.address().getHostString(), node.address().getPort()));
    nodes.get(0).security().context().ifPresent(settings::tls);
    if (outstandingMax > settings.build().outstandingMax()) {
      settings.outstandingMax(outstandingMax);
    }
    client = SynodClient.connect(settings.build());
  }

  @Override
  public void send(KeyAccess operation, Reply reply) {
    CompletionStage<?> done =
        switch (operation.kind()) {
          case PUT -> client.put(operation.key(), operation.value());
          case GET -> client.get(operation.key(), ReadOptions.LINEARIZABLE);
        };
    done.whenComplete(reply::ended);
  }

  @Override
  public void close() {
    client.close();
  }
}
