package synod.repositorytests;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.equivalentTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.lang.conditions.ArchConditions.accessTargetWhere;
import static com.tngtech.archunit.lang.conditions.ArchConditions.never;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.methods;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.AccessTarget;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.JavaType;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.io.File;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.net.URI;
import java.net.URISyntaxException;
import java.text.Format;
import java.time.Clock;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Formatter;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Scanner;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import synod.node.message.PaxosEnvelope;

/** Checks the dependencies between packages that Maven's modules cannot express. */
@AnalyzeClasses(packages = "synod", importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTest {
  private static final String[] SERVER = {
    "synod.access..",
    "synod.net..",
    "synod.api..",
    "synod.admin..",
    "synod.page..",
    "synod.server.."
  };

  /** The shared types that "Paxos Made Simple" has too. */
  private static final String PAPERS_TYPES =
      "synod\\.paxos\\.(Ballot|Entry|Invariant|Quorums|DurableRecord(\\$(Promised|Accepted))?"
          + "|Message(\\$(ForProposer|Prepare|Promise|VoteReport|Accept|Accepted|Rejected|Chosen))?)";

  @ArchTest
  static final ArchRule packagesFormNoCycle =
      slices().matching("synod.(**)").should().beFreeOfCycles();

  /** Roles use an {@code Effect.Send}, for which {@code Peers} checks the node's membership. */
  @ArchTest
  static final ArchRule onlyTransportsMakeEnvelopes =
      noClasses()
          .that()
          .resideOutsideOfPackages(
              "synod.node.message", "synod.node.peer..", "synod.actorkit..", "synod.simulation..")
          .should()
          .callCodeUnitWhere(
              DescribedPredicate.describe(
                  "an envelope is made",
                  call ->
                      call.getTargetOwner().isAssignableTo(PaxosEnvelope.class)
                          && List.of("<init>", "of").contains(call.getName())));

  /** JDK 26 and later warn when reflection sets a final field, and plan to forbid it. */
  @ArchTest
  static final ArchRule picocliSetsNoFinalField =
      fields()
          .that()
          .areAnnotatedWith(
              DescribedPredicate.describe(
                  "an annotation of picocli",
                  annotation -> annotation.getRawType().getPackageName().equals("picocli")))
          .should()
          .notBeFinal();

  /**
   * The Paxos classes must use only the JDK, because the actors, the simulator and the explorer all
   * run them.
   */
  @ArchTest static final ArchRule paxosUsesOnlyTheJdk = usesOnly("synod.paxos..");

  /** The paper's algorithm knows no epochs, trimming, sizes or time. */
  @ArchTest
  static final ArchRule thePapersAlgorithmUsesNoExtension =
      classes()
          .that()
          .resideInAPackage("synod.paxos.simple")
          .should()
          .onlyDependOnClassesThat(
              resideInAnyPackage(
                      "synod.paxos.simple", "java.lang..", "java.util", "java.util.function")
                  .or(nameMatching(PAPERS_TYPES)))
          .andShould(
              never(
                  accessTargetWhere(
                      DescribedPredicate.describe(
                          "an extension's field is read", ArchitectureTest::readsExtension))));

  @ArchTest static final ArchRule theModelUsesOnlyTheJdk = usesOnly("synod.model..");

  /** The state machine must not depend on the consensus algorithm that orders its log. */
  @ArchTest
  static final ArchRule theStoreDoesNotUsePaxos =
      noClasses()
          .that()
          .resideInAPackage("synod.store..")
          .and()
          .resideOutsideOfPackage("synod.store.gateway..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("synod.paxos..", "synod.store.gateway..");

  @ArchTest
  static final ArchRule theStoreUsesOnlyTheOtherCores =
      usesOnly("synod.store..", "synod.paxos..", "synod.model..");

  @ArchTest
  static final ArchRule membershipUsesOnlyTheOtherCores =
      usesOnly("synod.membership..", "synod.paxos..", "synod.store..", "synod.model..");

  /** The checker verifies histories of any store, so it must not share code with Synod. */
  @ArchTest
  static final ArchRule theCheckerUsesOnlyTheJdkAndJackson =
      usesOnly("synod.checker..", "com.fasterxml.jackson..");

  /**
   * The core classes receive time, randomness and stored data as inputs, so that runs are
   * reproducible. They may use {@link URI}, which only parses text.
   */
  @ArchTest
  static final ArchRule coresReadNoClockAndNoRandomNumber =
      noClasses()
          .that()
          .resideInAnyPackage(
              "synod.paxos..", "synod.model..", "synod.store..", "synod.membership..")
          .should()
          .callMethod(System.class, "currentTimeMillis")
          .orShould()
          .callMethod(System.class, "nanoTime")
          .orShould()
          .callMethod(Instant.class, "now")
          .orShould()
          .callMethod(Math.class, "random")
          .orShould()
          .callMethod(UUID.class, "randomUUID")
          .orShould()
          .dependOnClassesThat()
          .belongToAnyOf(Clock.class, Thread.class, Random.class, File.class)
          .orShould()
          .dependOnClassesThat(
              resideInAnyPackage(
                      "java.util.random..",
                      "java.util.concurrent..",
                      "java.nio.file..",
                      "java.net..")
                  .and(not(belongToAnyOf(URI.class, URISyntaxException.class))));

  /**
   * An embedded node runs in the application's locale, which may format numbers with non-ASCII
   * digits. Such digits would corrupt addresses, files and protocol messages. Only the command line
   * sets the locale.
   */
  @ArchTest
  static final ArchRule textIsMadeWithoutTheDefaultLocale =
      noClasses()
          .that()
          .resideOutsideOfPackages(
              "synod.cli..",
              "synod.teaching..",
              "synod.torture..",
              "synod.benchmarks..",
              "synod.testsupport..")
          .should()
          .callMethod(String.class, "format", String.class, Object[].class)
          .orShould()
          .callMethod(String.class, "formatted", Object[].class)
          .orShould()
          .callMethod(String.class, "toLowerCase")
          .orShould()
          .callMethod(String.class, "toUpperCase")
          .orShould()
          .callMethod(PrintStream.class, "printf", String.class, Object[].class)
          .orShould()
          .callMethod(PrintWriter.class, "printf", String.class, Object[].class)
          .orShould()
          .callMethod(DateTimeFormatter.class, "ofPattern", String.class)
          .orShould()
          .dependOnClassesThat()
          .areAssignableTo(Format.class)
          .orShould()
          .dependOnClassesThat()
          .belongToAnyOf(Formatter.class, Scanner.class);

  /**
   * The client and an embedded node share the common pool with the application, which may occupy
   * all of its threads.
   */
  @ArchTest
  static final ArchRule asynchronousStagesNameTheirExecutor =
      noClasses()
          .should()
          .accessTargetWhere(
              DescribedPredicate.describe(
                  "a stage runs in the common pool", ArchitectureTest::usesDefaultExecutor));

  /**
   * A callback of the application can block the JDK's only timer thread. The exceptions own their
   * JVM, or only delay the count of suppressed log lines.
   */
  @ArchTest
  static final ArchRule timeoutsDoNotUseTheTimerOfTheJdk =
      noClasses()
          .that()
          .resideOutsideOfPackages(
              "synod.cli..",
              "synod.teaching..",
              "synod.benchmarks..",
              "synod.torture..",
              "synod.logging")
          .should()
          .accessTargetWhere(
              DescribedPredicate.<JavaAccess<?>>describe(
                  "a timeout is not one of synod.platform.concurrent.Timers",
                  access ->
                      access
                              .getTargetOwner()
                              .getName()
                              .equals("java.util.concurrent.CompletableFuture")
                          && access
                              .getName()
                              .matches("orTimeout|completeOnTimeout|delayedExecutor")));

  /** Akka's own stages run all their dependents in the common pool. */
  @ArchTest
  static final ArchRule aNodeUsesAkkasStagesInOnePlace =
      noClasses()
          .that()
          .resideInAPackage("synod.node..")
          .and()
          .doNotHaveSimpleName("AkkaStages")
          .should()
          .accessTargetWhere(
              DescribedPredicate.describe(
                  "Akka asks an actor or reports its termination",
                  access ->
                      access
                          .getTarget()
                          .getFullName()
                          .matches("akka\\..*(AskPattern\\.|Patterns\\.|getWhenTerminated).*")));

  @ArchTest
  static final ArchRule storageUsesNoActor =
      usesOnly(
          "synod.storage..",
          "synod.paxos..",
          "synod.store..",
          "synod.model..",
          "synod.membership..",
          "synod.platform.concurrent..",
          "com.sun.management",
          "org.rocksdb..",
          "com.google.protobuf..",
          "synod.etcd.messages..",
          "synod.logging..");

  @ArchTest
  static final ArchRule theChannelUsesNoActor =
      usesOnly(
          "synod.node.peer.channel..",
          "javax.net.ssl..",
          "synod.platform.io..",
          "synod.membership..",
          "synod.platform.concurrent..",
          "synod.paxos..",
          "synod.store..",
          "synod.model..",
          "synod.node.loop",
          "synod.node.metrics",
          "io.prometheus..",
          "io.netty..",
          "synod.logging..");

  @ArchTest
  static final ArchRule theLoopsUseNoActor =
      usesOnly("synod.node.loop", "io.netty..", "synod.platform.concurrent..", "synod.logging..");

  /**
   * The rest of a node must also work with the transport {@code direct}, which has only local
   * actors.
   */
  @ArchTest
  static final ArchRule onlyTheAkkaTransportUsesAkkasNetworking =
      noClasses()
          .that()
          .resideOutsideOfPackage("synod.node.peer.akka..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("akka.remote..", "akka.cluster..", "akka.io..");

  /** Visibility cannot hide the workarounds, or the classes that Akka creates by name. */
  @ArchTest
  static final ArchRule theAkkaTransportHasOneEntryPoint =
      noClasses()
          .that()
          .resideOutsideOfPackage("synod.node.peer.akka..")
          .should()
          .dependOnClassesThat(
              resideInAnyPackage("synod.node.peer.akka..")
                  .and(not(nameMatching(".*\\.AkkaTransport"))));

  /** The two exceptions are the classes that Akka creates by name. */
  @ArchTest
  static final ArchRule theAkkaTransportHasOnePublicClass =
      classes()
          .that()
          .resideInAPackage("synod.node.peer.akka")
          .and()
          .arePublic()
          .should()
          .haveNameMatching(".*\\.(AkkaTransport|FingerprintChecker|PaxosJacksonModule)");

  /** A reader who opens this package should find the actors of the design, and nothing else. */
  @ArchTest
  static final ArchRule theRolePackageHasOnlyActors =
      classes()
          .that()
          .resideInAPackage("synod.node.role")
          .and()
          .areTopLevelClasses()
          .and()
          .doNotHaveSimpleName("package-info")
          .should()
          .beAssignableTo("akka.actor.typed.Behavior");

  /**
   * The handlers of these roles may run on a storage thread. The actor's context and its host
   * belong to the actor's thread, so only the code that sets the actor up may use them.
   */
  @ArchTest
  static final ArchRule handlersThatMayBeOffloadedDoNotUseTheActor =
      noClasses()
          .that()
          .haveNameMatching("synod\\.node\\.role\\.(Acceptor|Learner)Actor")
          .should()
          .accessTargetWhere(
              DescribedPredicate.describe(
                  "a handler uses the actor", ArchitectureTest::usesActorInHandler));

  /** Error Prone then refuses to compile a call whose step is dropped, and so would never run. */
  @ArchTest
  static final ArchRule noStepCanBeDropped =
      methods()
          .that()
          .haveRawReturnType("synod.node.runtime.Step")
          .should()
          .beDeclaredInClassesThat()
          .areAnnotatedWith("com.google.errorprone.annotations.CheckReturnValue");

  /** The simulator runs the replica without an actor system. */
  @ArchTest
  static final ArchRule theReplicaUsesNoActor =
      doesNotUse("synod.node.replica..", "akka..", "scala..", "synod.node.role..");

  /**
   * Safety and admission must not depend on what is displayed. The roles may publish events, but
   * may not call anything in the monitor's package that returns a value. The exception only asks
   * whether anybody listens to an expensive event.
   */
  @ArchTest
  static final ArchRule theRolesNeverReadTheDisplayedStatus =
      noClasses()
          .that()
          .resideInAnyPackage(
              "synod.node.role..",
              "synod.node.replica..",
              "synod.node.request..",
              "synod.node.advice..",
              "synod.node.state..",
              "synod.node.runtime..")
          .should()
          .accessTargetWhere(
              DescribedPredicate.describe(
                  "a displayed value is read", ArchitectureTest::readsDisplay));

  /** Only code that assembles a node may see all of its facts. */
  @ArchTest
  static final ArchRule onlyTheAssemblyOfANodeSeesTheWiring =
      noClasses()
          .that()
          .haveNameNotMatching(
              ".*\\.(Node|NodeGuardian|NodeWiring|WiredMonitor|VirtualNode|TestNode|PaxosTestKit)(\\$.*)?")
          .should()
          .dependOnClassesThat()
          .haveSimpleName("NodeWiring");

  /** The classes that may hold a fact's publisher, by the fact's type. */
  private static final Map<String, String> OWNERS =
      Map.ofEntries(
          entry("AcceptorStatus", "AcceptorActor"),
          entry("ProposerStatus|ProposerLoad", "ProposerActor"),
          entry("GatewayLoad", "GatewayActor"),
          entry(
              "LearnerStatus|AppliedLogStatus|ReplicaStats|ReplicaSize|LogTime|AccessControl",
              "LearnerPublishers"),
          entry("LearnerPublishers", "LearnerActor|LearnerReplica|LearnerFacts"),
          entry("RoleStatus", "LocalRoles|RoleRestartState"),
          entry("MembershipView", "MembershipPublishers"),
          entry("AdmissionLimits", "MembershipPublishers|AdmissionLimitTracker"),
          entry("PeerAuthState", "MembershipPublishers|ReportedUsers"),
          entry("Finding", "MembershipPublishers|MembershipLogger"),
          entry("MembershipPublishers", "MembershipActor"),
          entry("AkkaStatus", "AkkaTransport|AkkaClusterActor|RouteMonitor"),
          entry("DiskStatus", "DiskMonitorActor"),
          entry("BackupStatus", "ScheduledBackups"),
          entry("ReadConfirmation", "RequestService"),
          // The slot at which the replica has stalled.
          entry("OptionalLong", "HousekeepingActor"),
          // Whether the quota is exceeded.
          entry("Boolean", "HousekeepingActor|SpaceMaintenance"));

  /** A fact has one owner, so no other class may keep or receive the means to publish it. */
  @ArchTest
  static void everyFactHasOneOwner(JavaClasses classes) {
    List<String> violations = new ArrayList<>();
    for (JavaClass holder : classes) {
      if (holder.getSimpleName().matches("NodeWiring|Publisher")) {
        continue;
      }
      Stream.concat(
              holder.getFields().stream().map(JavaField::getType),
              holder.getCodeUnits().stream()
                  .filter(code -> !code.getModifiers().contains(JavaModifier.SYNTHETIC))
                  .flatMap(code -> code.getParameterTypes().stream()))
          .filter(type -> type.toErasure().getName().matches("synod\\.node\\..*Publishers?"))
          .filter(type -> !owns(holder, type))
          .forEach(type -> violations.add(holder.getName() + " has " + type.getName()));
    }
    assertThat(violations).isEmpty();
  }

  private static boolean owns(JavaClass holder, JavaType publisher) {
    return OWNERS.entrySet().stream()
        .anyMatch(
            owner ->
                publisher.getName().matches(".*[.$](" + owner.getKey() + ")>*")
                    && holder.getSimpleName().matches(owner.getValue()));
  }

  /** The modules that can see the node reach it only through {@code NodeApi}. */
  @ArchTest
  static final ArchRule theServerUsesNoActor =
      noClasses()
          .that()
          .resideInAnyPackage(SERVER)
          .should()
          .dependOnClassesThat()
          .haveNameMatching(
              "(akka|scala|synod\\.node\\.(message|role|replica|membership))\\..*|.*\\.ActorAdmin");

  /** A request that bypassed the request service would skip its admission checks. */
  @ArchTest
  static final ArchRule onlyTheRequestServiceReachesTheGateway =
      noClasses()
          .that()
          .doNotHaveFullyQualifiedName("synod.node.request.RequestService")
          .should()
          .accessTargetWhere(
              DescribedPredicate.<JavaAccess<?>>describe(
                  "a request is queued",
                  access ->
                      access.getTargetOwner().getName().equals("synod.node.request.RequestQueue")
                          && access.getName().equals("offer")));

  /** An appender may block, so nodes and clients log only through {@code synod.logging}. */
  @ArchTest
  static final ArchRule aNodeNeverCallsAnAppender =
      noClasses()
          .that()
          .resideInAnyPackage(
              "synod.node..",
              "synod.client..",
              "synod.akka..",
              "synod.embedded..",
              "synod.spring.leader..")
          .or()
          .resideInAnyPackage(SERVER)
          .should()
          .dependOnClassesThat()
          .haveFullyQualifiedName("org.slf4j.Logger");

  /** The HTTP server and the client share a protocol, but no code. */
  @ArchTest
  static final ArchRule theHttpServerDoesNotUseTheClient =
      noClasses()
          .that()
          .resideInAnyPackage(SERVER)
          .should()
          .dependOnClassesThat()
          .resideInAPackage("synod.client..");

  /** The module admin serves both APIs, so Maven does not keep their packages apart there. */
  @ArchTest
  static final ArchRule theHttpApiDoesNotUseTheEtcdApi =
      doesNotUse(
          "synod.admin.http..", "synod.api.etcd..", "synod.admin.etcd..", "synod.etcd.messages..");

  @ArchTest
  static final ArchRule theEtcdApiDoesNotUseTheHttpApi =
      doesNotUse("synod.admin.etcd..", "synod.api.http..", "synod.admin.http..");

  private static boolean usesActorInHandler(JavaAccess<?> access) {
    boolean setsUp =
        access.getOrigin().getName().matches("<init>|start|create|createReceive")
            && !(access.isDeclaredInLambda()
                && access.getOrigin().getName().equals("createReceive"));
    return !setsUp
        && (access.getName().equals("getContext")
            || access
                .getTargetOwner()
                .getName()
                .matches(".*\\.(ActorContext|ActorHost|RoleInstance)"));
  }

  private static boolean readsExtension(JavaAccess<?> access) {
    return access.getTargetOwner().getPackageName().equals("synod.paxos")
        && access.getName().matches("epoch|incarnation|trimmedBelow|next");
  }

  private static boolean usesDefaultExecutor(JavaAccess<?> access) {
    return access.getTargetOwner().getName().matches("java.util.concurrent.Complet.*")
        && access.getTarget() instanceof AccessTarget.CodeUnitAccessTarget called
        && called.getName().matches(".*Async|delayedExecutor")
        && called.getRawParameterTypes().stream().noneMatch(equivalentTo(Executor.class));
  }

  private static boolean readsDisplay(JavaAccess<?> access) {
    return access.getTargetOwner().getPackageName().equals("synod.node.health")
        && access.getTarget() instanceof AccessTarget.CodeUnitAccessTarget called
        && !called.getName().equals("<init>")
        && !called.getName().equals("entriesWanted")
        && !called.getRawReturnType().isEquivalentTo(void.class);
  }

  private static ArchRule doesNotUse(String own, String... forbidden) {
    return noClasses()
        .that()
        .resideInAPackage(own)
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(forbidden);
  }

  /** Returns the rule that a package uses only itself, the JDK and the allowed packages. */
  private static ArchRule usesOnly(String own, String... allowed) {
    String[] all =
        Stream.concat(
                Stream.of(
                    own,
                    "java..",
                    "org.jspecify.annotations",
                    "com.google.errorprone.annotations.."),
                Stream.of(allowed))
            .toArray(String[]::new);
    return classes()
        .that()
        .resideInAPackage(own)
        .should()
        .onlyDependOnClassesThat()
        .resideInAnyPackage(all);
  }
}
