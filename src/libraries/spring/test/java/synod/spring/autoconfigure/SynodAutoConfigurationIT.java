package synod.spring.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import net.javacrumbs.shedlock.core.LockProvider;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.integration.leader.event.AbstractLeaderEvent;
import org.springframework.integration.leader.event.OnGrantedEvent;
import org.springframework.integration.leader.event.OnRevokedEvent;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import synod.client.ForwardingClient;
import synod.client.Pending;
import synod.client.SynodClient;
import synod.client.WriteOptions;
import synod.client.WriteResult;
import synod.embedded.SynodReplica;
import synod.node.config.Ports;
import synod.spring.SynodLeadership;
import synod.spring.leader.Candidate;
import synod.testsupport.Background;
import synod.testsupport.Certificates;
import synod.testsupport.Repository;

/** Starts application contexts in this JVM. SpringExampleIT covers packaged jars. */
@Timeout(120)
class SynodAutoConfigurationIT {
  private final ApplicationContextRunner application =
      new ApplicationContextRunner()
          .withConfiguration(AutoConfigurations.of(SynodAutoConfiguration.class));

  /** Records Spring Integration's leader events. */
  static final class Events {
    private final BlockingQueue<AbstractLeaderEvent> received = new LinkedBlockingQueue<>();

    @EventListener
    void on(AbstractLeaderEvent event) {
      received.add(event);
    }

    AbstractLeaderEvent next() throws InterruptedException {
      return received.take();
    }
  }

  @Test
  void inATestATemporaryNodeServesEveryIntegration() {
    AtomicReference<Path> directory = new AtomicReference<>();
    application.run(
        context -> {
          directory.set(context.getBean(ReplicaConfiguration.Directory.class).path());
          assertThat(directory.get()).isNotEmptyDirectory();
          assertThat(context).hasSingleBean(LockProvider.class).hasSingleBean(LockRegistry.class);
          assertThat(context).doesNotHaveBean(SynodLeadership.class);
          SynodClient client = context.getBean(SynodClient.class);
          client.put("a", "b").block();
          long revision = client.get("a").block().revision();

          Health health = context.getBean(HealthIndicator.class).health();

          assertThat(health.getStatus()).isEqualTo(Status.UP);
          assertThat(health.getDetails())
              .containsEntry("revision", revision)
              .containsEntry("clusterLeader", "n1");
        });
    assertThat(directory.get()).doesNotExist();
  }

  @Test
  void theClientOutlivesAnExecutorThatWasCreatedBeforeIt() {
    AtomicReference<SynodClient> client = new AtomicReference<>();
    CompletableFuture<Boolean> wasClosed = new CompletableFuture<>();
    class Workers implements Executor, DisposableBean {
      @Override
      public void execute(Runnable task) {
        task.run();
      }

      @Override
      public void destroy() {
        wasClosed.complete(client.get().isClosed());
      }
    }

    application
        .withBean("workers", Workers.class, Workers::new)
        .run(context -> client.set(context.getBean(SynodClient.class)));

    assertThat(wasClosed).isCompletedWithValue(false);
  }

  @Test
  void outsideATestTheDevelopmentNodeNeedsItsProperty() {
    // The starter recognizes a test by the stack of the starting thread, so the runner cannot be
    // used.
    Function<String, CompletableFuture<Void>> start =
        property ->
            Background.run(
                () -> {
                  try (var context = new AnnotationConfigApplicationContext()) {
                    TestPropertyValues.of(property).applyTo(context);
                    context.register(SynodAutoConfiguration.class);
                    context.refresh();
                  }
                });

    assertThatThrownBy(start.apply("synod.replica.name=n2")::join)
        .hasMessageContaining("No Synod cluster is configured");
    assertThatThrownBy(start.apply("synod.replica.members.n1=a:1:2")::join)
        .hasMessageContaining("synod.replica.name must name");
    start.apply("synod.development-node=true").join();
  }

  @Test
  void aTestThatNamesNoMemberLeavesTheClustersDataAlone(@TempDir Path data) {
    application
        .withPropertyValues(
            "synod.replica.members.n1=a:1:2", "synod.replica.data-directory=" + data)
        .run(context -> context.getBean(SynodClient.class).put("a", "b").block());

    assertThat(data).isEmptyDirectory();
  }

  /** Records the keys that are written through the client. */
  static final class Decorated {
    final List<String> keys = new CopyOnWriteArrayList<>();

    @Bean
    SynodClient recording(SynodClient delegate) {
      return new ForwardingClient(delegate) {
        @Override
        public Pending<WriteResult> put(byte[] key, byte[] value, WriteOptions options) {
          keys.add(new String(key, StandardCharsets.UTF_8));
          return super.put(key, value, options);
        }
      };
    }
  }

  @Test
  void aBeanCanDecorateTheClient() {
    application
        .withPropertyValues("synod.election.name=billing")
        .withUserConfiguration(Decorated.class, Events.class)
        .run(
            context -> {
              context.getBean(SynodClient.class).put("a", "b").block();
              assertThat(context.getBean(Decorated.class).keys).contains("a");
              assertThat(context.getBean(Events.class).next()).isInstanceOf(OnGrantedEvent.class);
            });
  }

  @Test
  void anApplicationStartsWithAMockOfTheClient() {
    application
        .withPropertyValues("synod.election.name=billing")
        .withBean(
            "synodClient",
            SynodClient.class,
            () -> ProxyFactory.getProxy(SynodClient.class, (MethodInterceptor) call -> null))
        .run(
            context -> {
              context
                  .getBeanProvider(MeterBinder.class)
                  .forEach(binder -> binder.bindTo(new SimpleMeterRegistry()));
              assertThat(context).doesNotHaveBean(SynodReplica.class);
              assertThat(context.getBean(SynodLeadership.class).isLeader()).isFalse();
            });
  }

  @Test
  void leadershipIsPublishedAsEventsAndMeters() {
    Events events = new Events();
    application
        .withPropertyValues("synod.election.name=billing")
        .withBean(Events.class, () -> events)
        .run(
            context -> {
              MeterRegistry meters = new SimpleMeterRegistry();
              context.getBeanProvider(MeterBinder.class).forEach(binder -> binder.bindTo(meters));
              AbstractLeaderEvent granted = events.next();
              assertThat(granted).isInstanceOf(OnGrantedEvent.class);
              assertThat(granted.getRole()).isEqualTo("billing");
              assertThat(granted.getContext().isLeader()).isTrue();
              assertThat(meters.get("synod.election.leader").gauge().value()).isOne();
              assertThat(meters.get("synod.replica.ready").gauge().value()).isOne();
              assertThat(meters.get("synod.replica.backup.last.success").gauge().value()).isZero();
              assertThat(meters.get("synod.client.leases").gauge().value()).isPositive();

              granted.getContext().yield();

              assertThat(events.next()).isInstanceOf(OnRevokedEvent.class);
              assertThat(events.next()).isInstanceOf(OnGrantedEvent.class);
            });
    assertThat(events.received).singleElement().isInstanceOf(OnRevokedEvent.class);
  }

  @Test
  void aClientHandsOverAtShutdownOnlyAfterItsRunningTask(@TempDir Path data) {
    Ports ports = Ports.free(1).get(0);
    // With this TTL, only a handover can elect the successor before the test's timeout.
    ApplicationContextRunner candidate =
        application
            .withPropertyValues("synod.election.name=billing", "synod.election.ttl=10m")
            .withBean(Events.class)
            .withBean(ThreadPoolTaskScheduler.class);
    candidate
        .withPropertyValues(
            "synod.replica.name=a",
            "synod.replica.members.a=127.0.0.1:" + ports.peer() + ":" + ports.client(),
            "synod.replica.data-directory=" + data,
            "synod.replica.serve-clients=true",
            "synod.replica.settings.timing.drain-time=1 ms")
        .run(
            successor -> {
              Events events = successor.getBean(Events.class);
              AbstractLeaderEvent first = events.next();
              CompletableFuture<Boolean> ledToTheEnd = new CompletableFuture<>();
              candidate
                  .withPropertyValues("synod.client.endpoints[0]=127.0.0.1:" + ports.client())
                  .run(
                      leader -> {
                        assertThat(leader).doesNotHaveBean(SynodReplica.class);
                        SynodLeadership leadership = leader.getBean(SynodLeadership.class);
                        successor.getBean(Candidate.class).stop();
                        leader.getBean(Events.class).next();
                        successor.getBean(Candidate.class).start();
                        CountDownLatch running = new CountDownLatch(1);
                        leader
                            .getBean(ThreadPoolTaskScheduler.class)
                            .submit(
                                () -> {
                                  running.countDown();
                                  Thread.sleep(300);
                                  return ledToTheEnd.complete(leadership.isLeader());
                                });
                        running.await();
                      });

              assertThat(ledToTheEnd).isCompletedWithValue(true);
              assertThat(List.of(first, events.next(), events.next()))
                  .hasExactlyElementsOfTypes(
                      OnGrantedEvent.class, OnRevokedEvent.class, OnGrantedEvent.class);
            });
  }

  @Test
  void withoutTheStartupCheckAnUnreachableClusterIsDown() {
    application
        .withPropertyValues(unreachable(), "synod.client.startup-timeout=0")
        .run(
            context -> {
              Health health = context.getBean(HealthIndicator.class).health();
              assertThat(health.getStatus()).isEqualTo(Status.DOWN);
              assertThat(health.getDetails()).containsKey("error");
            });
  }

  @Test
  void integrationsNeedTheirLibraries() {
    withoutOptionalLibraries()
        .withPropertyValues(unreachable(), "synod.client.startup-timeout=0")
        .run(
            context ->
                assertThat(context)
                    .hasSingleBean(SynodClient.class)
                    .doesNotHaveBean(LockRegistry.class)
                    .doesNotHaveBean(LockProvider.class)
                    .doesNotHaveBean(HealthIndicator.class)
                    .doesNotHaveBean(MeterBinder.class));
  }

  @Test
  void withoutTheReplicaEndpointsAreRequired() {
    withoutOptionalLibraries()
        .run(
            context ->
                assertThat(context).getFailure().hasMessageContaining("synod.client.endpoints"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          synod.endpoints=a:1 | synod.endpoints
          synod.client.token=t | synod.client.endpoints must name a node
          synod.client.endpoints=a | an address is HOST:PORT
          synod.client.endpoints=a:1 synod.client.username=u | must be set together
          synod.client.endpoints=127.0.0.1:1 synod.client.startup-timeout=1s | cluster at 127.0.0.1:1
          synod.client.endpoints=a:1 synod.client.ssl-bundle=none | The SSL bundle "none"
          synod.development-node=false | No Synod cluster is configured
          synod.election.name=e synod.election.ttl=5 | synod.election.ttl cannot be used: a TTL of 5 ms is too short
          synod.locks.ttl=3s | synod.locks.ttl cannot be used: a TTL of 3000 ms is too short for this cluster's failover: use at least 3200 ms
          synod.replica.members.n1=a:1 synod.development-node=false | synod.replica.name must name
          synod.replica.members.n1=a:1 synod.replica.name=n2 | the members are [n1]
          synod.replica.members.n1=a:1 synod.replica.name=n1 | data-directory must name
          MEMBER synod.replica.members.n1=a:1 | members.n1 must be HOST:PEER_PORT:CLIENT_PORT
          MEMBER synod.replica.members.n1=a:1 synod.client.endpoints=a:2 | set only one
          synod.replica.settings.timing.heartbeat=1s | synod.timing.heartbeat: unknown setting
          """)
  void badPropertiesPreventTheStart(String properties, String message, @TempDir Path data) {
    String member = "synod.replica.name=n1 synod.replica.data-directory=" + data;
    application
        .withPropertyValues(properties.replace("MEMBER", member).split(" "))
        .run(context -> assertThat(context).getFailure().hasStackTraceContaining(message));
  }

  @Test
  void everyPropertyHasIdeMetadataAndIsDocumented() throws IOException {
    Path metadata =
        Repository.path(
            "src/libraries/spring/target/classes/META-INF/spring-configuration-metadata.json");
    JsonNode properties = new ObjectMapper().readTree(metadata.toFile()).get("properties");
    String guide = Files.readString(Repository.path("docs/develop/spring.md"));

    assertThat(properties.findValuesAsText("name")).contains("synod.replica.members");
    assertThat(properties)
        .allSatisfy(
            property -> {
              assertThat(property.path("description").asText()).isNotEmpty();
              assertThat(guide).contains("`" + property.get("name").asText());
            });
  }

  private ApplicationContextRunner withoutOptionalLibraries() {
    return application.withClassLoader(
        new FilteredClassLoader(
            "org.springframework.boot.health.autoconfigure.contributor.ConditionalOn",
            "org.springframework.integration",
            "net.javacrumbs",
            "io.micrometer.core",
            "synod.embedded"));
  }

  private static String unreachable() {
    return "synod.client.endpoints=127.0.0.1:" + Ports.free(1).get(0).client();
  }

  @Test
  void theClientPresentsTheCertificateOfItsSslBundle(@TempDir Path directory) {
    Certificates lab = Certificates.make(directory.resolve("lab"), "a=127.0.0.1", "--user", "ann");
    Ports ports = Ports.free(1).get(0);
    String security = "synod.replica.settings.security.";
    String bundle = "spring.ssl.bundle.pem.store.";
    ApplicationContextRunner client =
        application
            .withConfiguration(AutoConfigurations.of(SslAutoConfiguration.class))
            .withPropertyValues(
                "synod.client.endpoints=127.0.0.1:" + ports.client(),
                "synod.client.request-timeout=30s",
                "synod.client.ssl-bundle=store",
                bundle + "truststore.certificate=file:" + lab.ca(),
                bundle + "keystore.certificate=file:" + lab.certificate("ann"),
                bundle + "keystore.private-key=file:" + lab.key("ann"));
    application
        .withPropertyValues(
            "synod.replica.name=a",
            "synod.replica.members.a=127.0.0.1:" + ports.peer() + ":" + ports.client(),
            "synod.replica.data-directory=" + directory,
            "synod.replica.serve-clients=true",
            security + "tls.certificate=" + lab.certificate("a"),
            security + "tls.key=" + lab.key("a"),
            security + "tls.ca=" + lab.ca(),
            security + "client-tls.require-certificate=on")
        .run(
            node -> {
              assertThat(node).hasNotFailed();
              Path otherCa = Certificates.make(directory.resolve("other"), "a=127.0.0.1").ca();
              client
                  .withPropertyValues(
                      bundle + "truststore.certificate=file:" + otherCa,
                      "synod.client.startup-timeout=5s")
                  .run(
                      context ->
                          assertThat(context)
                              .getFailure()
                              .hasMessageContaining("certificate is not trusted"));
              client.run(
                  context ->
                      assertThat(
                              context.getBean(SynodClient.class).put("a", "b").block().isApplied())
                          .isTrue());
            });
  }
}
