package synod.benchmarks.feature;

import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.util.List;
import synod.cli.http.Http;
import synod.cli.http.HttpAnswer;

/** Synod's own HTTP API, {@code /v1}. */
record HttpApi(Http http, String url) implements Api.Connected, Api.Backups {
  private HttpRequest.Builder request(String target) {
    return Http.request(url + "/v1/" + target);
  }

  private HttpAnswer ask(HttpRequest.Builder request) throws IOException {
    return http.ask(request).requireOk();
  }

  @Override
  public long put(String key, String value) throws IOException {
    return write(request("kv/" + key), value);
  }

  @Override
  public long swap(String key, long revision, String value) throws IOException {
    return write(request("kv/" + key).header("If-Match", "\"" + revision + "\""), value);
  }

  private long write(HttpRequest.Builder request, String value) throws IOException {
    return ask(request.PUT(BodyPublishers.ofString(value))).json().path("revision").asLong();
  }

  @Override
  public String get(String key, long revision, boolean isStale) throws IOException {
    String consistency = "?consistency=" + (isStale ? "stale" : "linearizable");
    return ask(request("kv/" + key + consistency + at(revision))).text();
  }

  private static String at(long revision) {
    return revision == 0 ? "" : "&revision=" + revision;
  }

  private static String target(Range range) {
    return "kv?from=" + range.from() + "&to=" + range.to() + at(range.revision());
  }

  @Override
  public List<Entry> list(Range range) throws IOException {
    String content = "&keys-only=" + range.keysOnly();
    return Pages.read(
        range, page -> ask(request(target(page) + "&limit=" + page.limit() + content)).json());
  }

  @Override
  public long count(Range range) throws IOException {
    return ask(request(target(range) + "&count=true")).json().path("count").asLong();
  }

  @Override
  public long delete(Range range) throws IOException {
    return ask(request(target(range)).DELETE()).json().path("deleted").asLong();
  }

  @Override
  public byte[] backup() throws IOException {
    return ask(request("snapshot")).body();
  }

  /** The HTTP client closes its idle connections itself. */
  @Override
  public void close() {}
}
