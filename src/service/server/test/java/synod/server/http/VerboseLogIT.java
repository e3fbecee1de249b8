package synod.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.client.SynodClient;
import synod.client.WriteOptions;
import synod.logging.Log;
import synod.server.OneNode;
import synod.store.log.Descriptions;
import synod.testsupport.CapturedLog;

class VerboseLogIT {
  @Test
  void everyApiLogsItsRequestsAndTheirStepsButNoValueAndNothingInternal(@TempDir Path directory)
      throws Exception {
    OneNode node = new OneNode(directory);
    try (CapturedLog log = new CapturedLog(Log.VERBOSE, Level.DEBUG);
        SynodClient client = node.connectClient();
        SynodClient local = node.localClient()) {
      node.send("GET", "/health/ready", "");
      node.send("GET", "/v1/keys/apple", "");
      client.put("apple", "secret").block();
      node.send("GET", "/v1/kv/apple", "");
      node.send("POST", "/v3/kv/deleterange", "{\"key\": \"YQo=\"}");
      local.get("apple").block();

      assertThat(log.warnings())
          // On a slow machine, a write may be sent twice.
          .filteredOn(line -> !line.getFormattedMessage().contains(" again; "))
          .filteredOn(line -> !line.getFormattedMessage().contains(" skips "))
          .map(line -> line.getFormattedMessage().replaceAll("(slot|after) [0-9.]+", "$1 N"))
          .map(line -> line.replaceAll(":[0-9]+ ", ":PORT "))
          .containsOnly(
              "n1 receives GET /v1/keys/apple from 127.0.0.1:PORT (HTTP)",
              "n1 answers GET /v1/keys/apple with status 404 after N ms",
              "n1 receives PUT apple (6 B) from 127.0.0.1:PORT (Java client)",
              "n1 forwards PUT apple to its own proposer",
              "n1 proposes PUT apple in slot N at 1.n1",
              "n1 accepts PUT apple in slot N at 1.n1",
              "n1 learns that PUT apple is chosen in slot N at 1.n1 by n1",
              "n1 applies PUT apple from slot N",
              "n1 answers PUT apple (6 B) with ok for slot N after N ms",
              "n1 receives GET apple from 127.0.0.1:PORT (HTTP)",
              "n1 answers GET apple with status 200 after N ms",
              "n1 receives DELETE \"a\\x0a\" from 127.0.0.1:PORT (etcd's API)",
              "n1 forwards DELETE \"a\\x0a\" to its own proposer",
              "n1 proposes DELETE \"a\\x0a\" in slot N at 1.n1",
              "n1 accepts DELETE \"a\\x0a\" in slot N at 1.n1",
              "n1 learns that DELETE \"a\\x0a\" is chosen in slot N at 1.n1 by n1",
              "n1 evaluates DELETE \"a\\x0a\" from slot N: not found",
              "n1 answers DELETE \"a\\x0a\" with ok after N ms",
              "n1 receives GET apple from its application",
              "n1 answers GET apple with the state at slot N after N ms");
    } finally {
      node.close();
    }
  }

  @Test
  void failedConditionsAndMalformedRequestsAreLoggedAsSuch(@TempDir Path directory)
      throws Exception {
    OneNode node = new OneNode(directory);
    try (CapturedLog log = new CapturedLog(Log.VERBOSE, Level.DEBUG);
        SynodClient client = node.connectClient()) {
      client.put("apple", "secret", WriteOptions.DEFAULT.ifRevision(7)).block();
      client
          .put(Descriptions.CHECK_KEY, "secret", WriteOptions.DEFAULT.ifRevision(Long.MAX_VALUE))
          .block();
      node.send("POST", "/v3/kv/put", "{secret");
      node.send("GET", "/v1/kv/apple?secret", "");
      node.send("SECRET", "/", "");
      node.send("POST", "/v3/kv/txn", "{\"compare\": [{\"key\": \"YQ==\", \"version\": 7}]}");

      assertThat(log.warnings())
          .map(line -> line.getFormattedMessage())
          .anyMatch(
              line -> line.matches("n1 evaluates PUT apple from slot \\d+: condition failed.*"))
          .anyMatch(line -> line.matches("n1 answers TXN .* with condition failed .*"))
          .noneMatch(line -> line.matches("(?i).*( applies |check-puts|secret).*"))
          .filteredOn(line -> line.startsWith("a malformed request from 127.0.0.1:"))
          .hasSize(3);
    } finally {
      node.close();
    }
  }

  @Test
  void unauthenticatedRequestsAreNotLogged(@TempDir Path directory) throws Exception {
    OneNode node = new OneNode(directory);
    try {
      node.send("POST", "/v3/auth/user/add", "{\"name\": \"root\", \"password\": \"secret\"}");
      node.send("POST", "/v3/auth/user/grant", "{\"user\": \"root\", \"role\": \"root\"}");
      node.send("POST", "/v3/auth/enable", "{}");
      try (CapturedLog log = new CapturedLog(Log.VERBOSE, Level.DEBUG)) {
        node.send("PUT", "/v1/kv/apple", "red");
        node.send("POST", "/anything", "");
        node.send("POST", "/v3/auth/authenticate", "{\"name\": \"root\", \"password\": \"guess\"}");

        assertThat(log.warnings())
            .noneMatch(line -> line.getFormattedMessage().contains(" receives "));
      }
    } finally {
      node.close();
    }
  }
}
