package synod.server.page;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import synod.access.users.CorsPolicy;
import synod.membership.Member;
import synod.membership.Members;
import synod.page.PageHandler;
import synod.server.ServerFixture;

/** The live page's files, their security policy, and the origins that may use a node. */
class PageHttpIT {
  private static final Pattern NAMED = Pattern.compile("(?:from '\\./|/page/)([A-Za-z.]+)");

  private final ServerFixture server = new ServerFixture();

  @AfterEach
  void stop() {
    server.close();
  }

  @Test
  void everyFileThatThePageNamesIsServedUnderAStrictPolicy() {
    ServerFixture.Answer page = server.get("/");
    assertThat(page.header("Content-Security-Policy"))
        .contains("default-src 'none'", "script-src 'self';", "connect-src 'self' ", ":8082")
        .doesNotContain("unsafe");
    assertThat(page.text()).doesNotContain("style=", "onclick").containsOnlyOnce("<script");
    Set<String> served = new HashSet<>();
    requestNamedFiles(page.text(), served);
    assertThat(served).hasSizeGreaterThan(30);
  }

  private void requestNamedFiles(String text, Set<String> served) {
    for (String name : NAMED.matcher(text).results().map(found -> found.group(1)).toList()) {
      if (served.add(name)) {
        ServerFixture.Answer file = server.get("/page/" + name);
        assertThat(file.status()).as(name).isEqualTo(200);
        requestNamedFiles(file.text(), served);
      }
    }
  }

  @Test
  void thePageMayConnectToAMemberThatWasAddedAfterTheNodeStarted() {
    Members first = server.monitor.members();
    AtomicReference<Members> members = new AtomicReference<>(first);
    PageHandler page =
        new PageHandler(new CorsPolicy(server.facts.config, members::get), Runnable::run);
    List<Member> nodes = new ArrayList<>(first.nodes());
    Member last = nodes.get(nodes.size() - 1);
    nodes.add(new Member("n3", "10.0.0.3", 25523, 8083, last.roles()));

    members.set(Members.initialMembers("", "", nodes, first.quorums(), Map.of("n1", "")));

    assertThat(page.file("index.html").toCompletableFuture().join().headers().values())
        .anyMatch(header -> header.matches(".*connect-src [^;]*http://10.0.0.3:8083.*"));
  }

  @Test
  void noOtherFileOfTheClassPathIsServed() {
    assertThat(server.get("/page/application.conf").status()).isEqualTo(404);
    assertThat(server.get("/page/..%2F..%2Fapplication.conf").status()).isEqualTo(404);
  }

  @Test
  void requestsFromOtherSitesAreRefused() {
    assertThat(preflight("/v1/kv/a").status()).isEqualTo(405);
    assertThat(server.get("/v1/status").header("Access-Control-Allow-Origin")).isNull();
  }

  private ServerFixture.Answer preflight(String target) {
    return server.send("OPTIONS", target, "");
  }
}
