package synod.node;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.ManualTime;
import akka.actor.testkit.typed.javadsl.TestProbe;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import synod.model.internal.Query;
import synod.model.request.Outcome;
import synod.node.config.ConfigFiles;
import synod.node.message.MembershipMessage;

class ClusterQueriesTest {
  @Test
  void requestsThatTimeOutLeaveOnlyOnePollBehind() {
    ActorTestKit kit =
        ActorTestKit.create(
            ManualTime.config()
                .withFallback(ConfigFactory.parseString("akka.actor.provider = local"))
                .withFallback(ConfigFiles.DEFAULT.load()));
    try {
      TestProbe<MembershipMessage> membership = kit.createTestProbe();
      ClusterQueries queries = new ClusterQueries(null, membership.ref(), kit.scheduler());
      for (int i = 0; i < 3; i++) {
        assertThat(queries.answer(new Query.GetHealth(), Duration.ofMillis(1)))
            .succeedsWithin(Duration.ofSeconds(10))
            .isInstanceOf(Outcome.Refused.class);
      }

      membership.expectMessageClass(MembershipMessage.Poll.class);
      membership.expectNoMessage(Duration.ZERO);
    } finally {
      kit.shutdownTestKit();
    }
  }
}
