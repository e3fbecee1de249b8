import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.nio.file.Path;
import org.slf4j.LoggerFactory;
import synod.embedded.SynodReplica;

/**
 * The application in which scripts/dev/upgrade embeds a replica. It is compiled against the earlier
 * build, and runs with both builds. The arguments are the replica's name, its data directory, and
 * NAME:PEER_PORT:CLIENT_PORT for each member.
 */
public final class EmbeddedNode {
  private EmbeddedNode() {}

  public static void main(String[] arguments) {
    ((Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME)).setLevel(Level.INFO);
    SynodReplica.Builder builder =
        SynodReplica.builder(arguments[0])
            .dataDirectory(Path.of(arguments[1]))
            .allow("n*@127.0.0.1:*")
            .serveClients(true);
    for (String property : System.getProperties().stringPropertyNames()) {
      if (property.startsWith("synod.")) {
        builder.setting(property, System.getProperty(property));
      }
    }
    for (int i = 2; i < arguments.length; i++) {
      String[] member = arguments[i].split(":");
      builder.member(
          member[0], "127.0.0.1", Integer.parseInt(member[1]), Integer.parseInt(member[2]));
    }
    SynodReplica replica = builder.start();
    Runtime.getRuntime().addShutdownHook(new Thread(replica::close));
  }
}
