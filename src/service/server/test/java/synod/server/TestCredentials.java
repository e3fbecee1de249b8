package synod.server;

import com.typesafe.config.ConfigFactory;
import java.time.InstantSource;
import synod.node.config.ConfigFiles;
import synod.node.config.ConfigReader;
import synod.node.config.NodeConfig;
import synod.node.maintenance.CredentialRenewal;
import synod.storage.task.TaskFailures;

/** Reads and renews the credentials of a node without starting it. */
public final class TestCredentials {
  private TestCredentials() {}

  /** Reads node n1's security configuration from these settings. */
  public static NodeConfig.Security read(String settings) {
    return ConfigReader.read(
            ConfigFactory.parseString(settings).withFallback(ConfigFiles.DEFAULT.load()), "n1")
        .security();
  }

  /** Reloads the credentials, as a running node does every ten seconds. */
  public static void renew(NodeConfig.Security security) {
    CredentialRenewal.checks(security, new TaskFailures(), InstantSource.system())
        .forEach(Runnable::run);
  }
}
