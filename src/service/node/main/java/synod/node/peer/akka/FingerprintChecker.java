package synod.node.peer.akka;

import akka.cluster.ConfigValidation;
import akka.cluster.Invalid;
import akka.cluster.JoinConfigCompatChecker;
import akka.cluster.Valid$;
import com.typesafe.config.Config;
import java.util.List;
import scala.collection.immutable.Seq;
import scala.jdk.javaapi.CollectionConverters;
import synod.node.config.ConfigReader;

/**
 * Prevents a node with a different cluster name or format from joining the Akka cluster. It is
 * registered in {@code actor-system.conf}, and Akka calls it on both sides of a join. A node that
 * never tries to join bypasses this check, so protocol messages also carry the fingerprint.
 */
public final class FingerprintChecker extends JoinConfigCompatChecker {
  @Override
  public Seq<String> requiredKeys() {
    return seq(ConfigReader.FINGERPRINT);
  }

  @Override
  public ConfigValidation check(Config other, Config own) {
    String theirs = fingerprint(other);
    String ours = fingerprint(own);
    if (theirs.equals(ours)) {
      return Valid$.MODULE$;
    }
    return new Invalid(
        seq("synod.cluster differs in name (fingerprint " + theirs + ", here " + ours + ")"));
  }

  private static String fingerprint(Config config) {
    return config.hasPath(ConfigReader.FINGERPRINT)
        ? config.getString(ConfigReader.FINGERPRINT)
        : "none";
  }

  private static Seq<String> seq(String element) {
    return CollectionConverters.asScala(List.of(element)).toSeq();
  }
}
