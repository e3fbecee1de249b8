package synod.server.contract;

import static synod.server.contract.WebClient.json;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

record HttpDoor(WebClient web) implements Door {
  @Override
  public void put(String key, String value) {
    json(web.send("PUT", "/v1/kv/" + key, value));
  }

  @Override
  public Optional<String> replace(String key, String value) {
    JsonNode response = json(web.send("PUT", "/v1/kv/" + key + "?prev=true", value));
    return Optional.ofNullable(response.findValue("value64")).map(WebClient::decoded);
  }

  @Override
  public void delete(String key) {
    json(web.send("DELETE", "/v1/kv/" + key, ""));
  }

  @Override
  public void deleteAll(String prefix) {
    json(web.send("DELETE", "/v1/kv?prefix=" + prefix, ""));
  }

  @Override
  public long count(String prefix) {
    return json(web.send("GET", "/v1/kv?count=true&prefix=" + prefix, "")).path("count").asLong();
  }

  @Override
  public Optional<String> get(String key, boolean isStale) {
    String target = "/v1/kv/" + key + (isStale ? "?consistency=stale" : "");
    return Optional.ofNullable(web.send("GET", target, "")).map(WebClient::text);
  }

  @Override
  public List<String> list(String prefix) {
    List<String> values = new ArrayList<>();
    String position = "";
    JsonNode page;
    do {
      page = json(web.send("GET", "/v1/kv?prefix=" + prefix + position, ""));
      page.findValues("value64").forEach(value -> values.add(WebClient.decoded(value)));
      position = "&after=" + page.path("next").asText() + "&revision=" + page.path("revision");
    } while (page.path("more").asBoolean());
    return values;
  }

  @Override
  public void attach(String key, long lease) {
    json(web.send("PUT", "/v1/kv/" + key + "?lease=" + Long.toHexString(lease), ""));
  }

  @Override
  public void close() {
    web.close();
  }
}
