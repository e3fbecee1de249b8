import synod.client.Ownership;
import synod.client.SynodClient;

void main() throws InterruptedException {
  try (SynodClient client = SynodClient.connect("127.0.0.1:8081");
      Ownership lock = client.lock("backup").acquire()) {
    client.put("backup/state", "started").block();
    IO.println(client.get("backup/state").block().text().orElseThrow());
  }
}
