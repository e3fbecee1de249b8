package synod.spring.autoconfigure;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Fallback;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.util.FileSystemUtils;
import synod.client.SynodClient;
import synod.embedded.ReplicaStartException;
import synod.embedded.ReplicaStatus;
import synod.embedded.SynodReplica;
import synod.spring.diagnostics.StartupException;

/** Embeds a replica, unless the application connects to a cluster or provides its own client. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(SynodReplica.class)
@ConditionalOnMissingBean(name = SynodAutoConfiguration.CLIENT)
@Conditional(ReplicaConfiguration.WithoutEndpoints.class)
class ReplicaConfiguration {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaConfiguration.class);
  private static final Duration START_TIMEOUT = Duration.ofMinutes(1);
  private static final Pattern MEMBER =
      Pattern.compile("(\\[[^]]+]|[^:]+):([0-9]{1,5}):([0-9]{1,5})");

  /** Matches if no endpoints are set. {@code @ConditionalOnProperty} cannot detect a YAML list. */
  static final class WithoutEndpoints implements Condition {
    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
      Binder binder = Binder.get(context.getEnvironment());
      return !binder.bind("synod.client.endpoints", String[].class).isBound();
    }
  }

  /** The data directory. As a dependency of the replica, it is closed after the replica. */
  record Directory(Path path, boolean isTemporary) implements AutoCloseable {
    @Override
    public void close() throws IOException {
      if (isTemporary) {
        FileSystemUtils.deleteRecursively(path);
      }
    }
  }

  @Bean
  Directory synodDirectory(SynodProperties properties) throws IOException {
    Path configured = DevelopmentNode.replica(properties).dataDirectory();
    return configured == null
        ? new Directory(Files.createTempDirectory("synod-spring"), true)
        : new Directory(configured, false);
  }

  /**
   * Starts the replica. A cluster member does not wait for a quorum, because a deployment might not
   * start the next instance until this instance has started.
   */
  @Bean
  SynodReplica synodReplica(
      SynodProperties properties, Directory directory, ApplicationContext context)
      throws InterruptedException {
    SynodProperties.Replica settings = DevelopmentNode.replica(properties);
    if (!settings.isAlone()) {
      return start(settings, directory);
    }
    LOG.warn(
        "Synod runs as a private development node, because {}. Locks and leadership are NOT shared with other instances",
        DevelopmentNode.reason(properties, context));
    SynodReplica replica = start(settings, directory);
    awaitReady(replica);
    return replica;
  }

  private static SynodReplica start(SynodProperties.Replica settings, Directory directory) {
    try {
      return builder(settings).dataDirectory(directory.path()).start();
    } catch (IllegalArgumentException | ReplicaStartException e) {
      throw new StartupException(
          "The embedded Synod replica cannot start: " + e.getMessage(),
          """
          Correct this problem, or the synod.replica properties. Hosts and ports are set in synod.replica.members,
          and a node's setting synod.NAME is the property synod.replica.settings.NAME.""",
          e);
    }
  }

  @Bean(SynodAutoConfiguration.CLIENT)
  @Fallback
  SynodClient synodReplicaClient(SynodReplica replica) {
    return replica.client();
  }

  @Bean
  StoreHealth.Details synodReplicaHealth(SynodReplica replica) {
    return () -> {
      ReplicaStatus status = replica.status();
      Map<String, Object> details = new TreeMap<>();
      details.put("replicaReady", status.isReady());
      details.put("clusterLeader", status.leader().orElse(""));
      // A replica without its vote serves reads, but the next instance must not be restarted yet.
      status
          .failure()
          .or(status::notReadyReason)
          .ifPresent(why -> details.put(StoreHealth.ERROR, why));
      return details;
    };
  }

  /** This bean is eager, because no other bean depends on it. */
  @Bean
  @Lazy(false)
  ReplicaLiveness synodReplicaLiveness(
      SynodReplica replica,
      ObjectProvider<ApplicationAvailability> availability,
      ApplicationEventPublisher events) {
    return new ReplicaLiveness(
        () -> replica.status().failure(),
        () -> Optional.ofNullable(availability.getIfAvailable()),
        events);
  }

  private static SynodReplica.Builder builder(SynodProperties.Replica settings) {
    String name = Objects.requireNonNullElse(settings.name(), "n1");
    SynodReplica.Builder builder = SynodReplica.builder(name).serveClients(settings.serveClients());
    if (settings.clusterName() != null) {
      builder.clusterName(settings.clusterName());
    }

    addMembers(builder, settings.members());
    if (!settings.allowed().isEmpty()) {
      builder.allow(settings.allowed().toArray(String[]::new));
    }
    if (settings.isAlone()) {
      // A single node has no peer that clients could move to, and a developer's disk may be nearly
      // full.
      builder.setting("synod.timing.drain-time", "1 ms").setting("synod.limits.low-space-bytes", 0);
    }
    settings.settings().forEach((key, value) -> builder.setting("synod." + key, value));
    if (settings.settingsFile() != null) {
      builder.settingsFile(settings.settingsFile());
    }
    return builder;
  }

  private static void addMembers(SynodReplica.Builder builder, Map<String, String> addresses) {
    // All instances must list the members in the same order, regardless of the property source.
    for (Map.Entry<String, String> each : new TreeMap<>(addresses).entrySet()) {
      Matcher parts = MEMBER.matcher(each.getValue().strip());
      if (!parts.matches()) {
        String problem = " must be HOST:PEER_PORT:CLIENT_PORT, but is " + each.getValue();
        throw new IllegalArgumentException("synod.replica.members." + each.getKey() + problem);
      }
      builder.member(
          each.getKey(),
          parts.group(1),
          Integer.parseInt(parts.group(2)),
          Integer.parseInt(parts.group(3)));
    }
  }

  private static void awaitReady(SynodReplica replica) throws InterruptedException {
    boolean ready = false;
    try {
      ready = replica.awaitReady(START_TIMEOUT);
    } finally {
      if (!ready) {
        replica.close();
      }
    }
    if (!ready) {
      throw new IllegalStateException("the development node did not become ready; see the log");
    }
  }

  /** The replica's gauges. */
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(MeterBinder.class)
  static class Gauges {
    @Bean
    MeterBinder synodReplicaMetrics(SynodReplica replica) {
      return registry -> {
        Gauge.builder("synod.replica.ready", () -> replica.status().isReady() ? 1 : 0)
            .description("1 while the embedded replica can serve requests, otherwise 0")
            .register(registry);
        Gauge.builder("synod.replica.revision", () -> replica.status().revision())
            .description("The revision that the embedded replica has applied")
            .register(registry);
        Gauge.builder(
                "synod.replica.backup.last.success",
                () -> replica.lastBackup().map(Instant::getEpochSecond).orElse(0L))
            .description("The Unix time of the last scheduled backup; 0 if there is none")
            .baseUnit("seconds")
            .register(registry);
      };
    }
  }
}
