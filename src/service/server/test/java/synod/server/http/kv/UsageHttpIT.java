package synod.server.http.kv;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import synod.server.ServerFixture;

class UsageHttpIT {
  private static ServerFixture server;

  @BeforeAll
  static void start() {
    server = new ServerFixture();
    // This history is too long for one step of the scan.
    for (int i = 0; i <= 300; i++) {
      server.put("/v1/kv/app/jobs/1", "12345");
    }
    server.put("/v1/kv/app/name", "x");
    server.put("/v1/kv/app/%FF", "");
    server.put("/v1/kv/other", "x");
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @Test
  void theGroupsBeyondTheLimitAreReportedTogether() {
    assertThat(server.get("/v1/usage?prefix=app/&limit=1").text().replace('"', '\''))
        .isEqualTo(
            "{'revision':305,'compacted':0,"
                + "'total':{'keys':3,'bytes':29,'oldVersions':300,'historyBytes':4500},"
                + "'groups':[{'name':'jobs/','name64':'am9icy8=','folder':true,"
                + "'size':{'keys':1,'bytes':15,'oldVersions':300,'historyBytes':4500}}],"
                + "'otherGroups':2,"
                + "'others':{'keys':2,'bytes':14,'oldVersions':0,'historyBytes':0}}");
  }

  @Test
  void aNameThatIsNotTextIsGivenOnlyInBase64() {
    JsonNode smallest = server.get("/v1/usage?prefix=app/").json().path("groups").path(2);

    assertThat(smallest.has("name")).isFalse();
    assertThat(smallest.path("name64").asText()).isEqualTo("/w==");
  }
}
