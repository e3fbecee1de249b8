package synod.server.contract;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static synod.server.contract.WebClient.base64;
import static synod.server.contract.WebClient.json;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.BufferedReader;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

record JsonDoor(WebClient web) implements Door.Full {
  @Override
  public void put(String key, String value) {
    values("kv/put", "{'key':'%s','value':'%s'}".formatted(base64(key), base64(value)));
  }

  @Override
  public Optional<String> replace(String key, String value) {
    String request =
        "{'key':'%s','value':'%s','prev_kv':true}".formatted(base64(key), base64(value));
    return values("kv/put", request).stream().findFirst();
  }

  @Override
  public void delete(String key) {
    values("kv/deleterange", "{'key':'%s'}".formatted(base64(key)));
  }

  @Override
  public void deleteAll(String prefix) {
    values("kv/deleterange", rangeOf(prefix));
  }

  @Override
  public long count(String prefix) {
    return json(web.call("kv/range", rangeOf(prefix).replace("}", ",'count_only':true}")))
        .path("count")
        .asLong();
  }

  @Override
  public List<String> putAndList(String key, String prefix) {
    return values("kv/txn", transactionOf(key, prefix));
  }

  @Override
  public Runnable beginPutAndList(String key, String prefix) {
    InputStream body = web.call("kv/txn", transactionOf(key, prefix));
    return () -> WebClient.text(body);
  }

  @Override
  public Optional<String> get(String key, boolean isStale) {
    return values("kv/range", "{'key':'%s','serializable':%s}".formatted(base64(key), isStale))
        .stream()
        .findFirst();
  }

  @Override
  public List<String> list(String prefix) {
    return values("kv/range", rangeOf(prefix));
  }

  @Override
  public Runnable beginList(String prefix) {
    InputStream body = web.call("kv/range", rangeOf(prefix));
    return () -> WebClient.text(body);
  }

  @Override
  public Iterator<String> watch(String key) {
    InputStream body = web.call("watch", "{'create_request':{'key':'%s'}}".formatted(base64(key)));
    Iterator<String> lines =
        new BufferedReader(new InputStreamReader(body, UTF_8)).lines().iterator();
    if (lines.next().contains("permission denied")) {
      throw new Denied();
    }
    return Stream.generate(lines::next)
        .takeWhile(line -> !line.contains("\"canceled\":true"))
        .flatMap(line -> valuesIn(json(line)).stream())
        .iterator();
  }

  @Override
  public void attach(String key, long lease) {
    values("kv/put", "{'key':'%s','lease':%s}".formatted(base64(key), lease));
  }

  @Override
  public long grantLease() {
    return json(web.call("lease/grant", "{'TTL':%s}".formatted(TTL_SECONDS))).path("ID").asLong();
  }

  @Override
  public void renewLease(long lease) {
    String stream = WebClient.text(web.call("lease/keepalive", "{'ID':%s}".formatted(lease)));
    if (stream.contains("permission denied")) {
      throw new Denied();
    }
    assertThat(json(stream).at("/result/TTL").asInt()).isEqualTo(TTL_SECONDS);
  }

  @Override
  public void revokeLease(long lease) {
    values("lease/revoke", "{'ID':%s}".formatted(lease));
  }

  @Override
  public List<String> keysOfLease(long lease) {
    JsonNode response =
        json(web.call("lease/timetolive", "{'ID':%s,'keys':true}".formatted(lease)));
    List<String> keys = new ArrayList<>();
    response.path("keys").forEach(key -> keys.add(WebClient.decoded(key)));
    return keys;
  }

  @Override
  public List<Long> leases() {
    return json(web.call("lease/leases", "{}")).findValues("ID").stream()
        .map(JsonNode::asLong)
        .toList();
  }

  @Override
  public void compact(long revision) {
    values("kv/compaction", "{'revision':%s}".formatted(revision));
  }

  @Override
  public void close() {
    web.close();
  }

  private static String transactionOf(String key, String prefix) {
    return "{'success':[{'request_put':{'key':'%s'}},{'request_range':%s}]}"
        .formatted(base64(key), rangeOf(prefix));
  }

  private static String rangeOf(String prefix) {
    return "{'key':'%s','range_end':'%s'}".formatted(base64(prefix), base64(Door.endOf(prefix)));
  }

  private List<String> values(String method, String request) {
    return valuesIn(json(web.call(method, request)));
  }

  private static List<String> valuesIn(JsonNode response) {
    // An empty value is left out.
    return response.findParents("key").stream()
        .map(entry -> WebClient.decoded(entry.path("value")))
        .toList();
  }
}
