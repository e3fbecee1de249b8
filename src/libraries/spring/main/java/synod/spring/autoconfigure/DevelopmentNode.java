package synod.spring.autoconfigure;

import java.util.List;
import java.util.Map;
import org.springframework.boot.cloud.CloudPlatform;
import org.springframework.context.ApplicationContext;
import synod.spring.diagnostics.StartupException;

/**
 * Decides whether an application without a cluster may run a private node. In production, such a
 * node would make every instance the leader. A library on the class path is therefore not a
 * sufficient reason, because it may have been packaged by mistake.
 */
final class DevelopmentNode {
  private static final List<String> TEST_RUNNERS =
      List.of(
          "org.junit.",
          "org.testng.",
          "org.springframework.test.",
          "org.springframework.boot.test.");

  private static final String ACTION =
      """
      To connect to a cluster, set:

          synod.client.endpoints=HOST:PORT,HOST:PORT

      To embed a replica in each instance, set:

          synod.replica.name=n1
          synod.replica.data-directory=DIRECTORY
          synod.replica.members.n1=HOST:PEER_PORT:CLIENT_PORT
          synod.replica.members.n2=HOST:PEER_PORT:CLIENT_PORT
          synod.replica.members.n3=HOST:PEER_PORT:CLIENT_PORT

      To run a private node that shares no locks or leadership with other instances, set:

          synod.development-node=true

      If these properties are in a profile, activate it. To use your own SynodClient bean, name it synodClient.""";

  private DevelopmentNode() {}

  /**
   * Returns why the node may start. Call it on the thread that starts the application.
   *
   * @throws StartupException if there is no reason
   */
  static String reason(SynodProperties properties, ApplicationContext context) {
    Boolean isEnabled = properties.developmentNode();
    if (Boolean.TRUE.equals(isEnabled)) {
      return "synod.development-node is true";
    } else if (isEnabled == null && isInTest()) {
      return "a test has started the application";
    } else if (isEnabled == null && isInDevTools(context)) {
      return "Spring's development tools have started the application";
    }
    throw new StartupException(
        "No Synod cluster is configured: neither synod.client.endpoints nor synod.replica.members is set.",
        ACTION);
  }

  /**
   * Returns the settings of this instance's replica. A test that names no member gets a private
   * node, so that it uses neither the ports nor the data of the application's cluster.
   *
   * @throws StartupException if a member's name is missing outside a test
   */
  static SynodProperties.Replica replica(SynodProperties properties) {
    SynodProperties.Replica configured = properties.replica();
    if (configured.isAlone() || configured.name() != null) {
      return configured;
    }
    if (isInTest() && !Boolean.FALSE.equals(properties.developmentNode())) {
      return new SynodProperties.Replica(
          null, Map.of(), List.of(), null, null, false, Map.of(), null);
    }
    throw new StartupException(
        "synod.replica.name must name this instance's member of the cluster.",
        "Start each instance with its own name, as in --synod.replica.name=n1.");
  }

  private static boolean isInTest() {
    return StackWalker.getInstance()
        .walk(
            frames ->
                frames
                    .map(StackWalker.StackFrame::getClassName)
                    .anyMatch(name -> TEST_RUNNERS.stream().anyMatch(name::startsWith)));
  }

  /**
   * The tools disable themselves in an executable jar, but not in an image with unpacked classes.
   */
  private static boolean isInDevTools(ApplicationContext context) {
    ClassLoader loader = context.getClassLoader();
    return loader != null
        && loader.getClass().getName().startsWith("org.springframework.boot.devtools.")
        && CloudPlatform.getActive(context.getEnvironment()) == null;
  }
}
