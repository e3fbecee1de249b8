package example;

import synod.client.GetResult;
import synod.client.SynodClient;
import synod.client.config.ClientSettings;

/** Counts its own runs in the store, correctly even when several run concurrently. */
public final class Visits {
  /**
   * @param arguments host and HTTP port of a node
   */
  public static void main(String[] arguments) {
    ClientSettings settings =
        ClientSettings.builder().node("n1", arguments[0], Integer.parseInt(arguments[1])).build();
    try (SynodClient store = SynodClient.connect(settings)) {
      System.out.println("visit number " + count(store));
    }
  }

  private static int count(SynodClient store) {
    while (true) {
      GetResult before = store.get("visits").block();
      int visits = before.text().map(Integer::parseInt).orElse(0) + 1;
      long revision = before.modRevision();
      if (store.compareAndSet("visits", revision, Integer.toString(visits)).block().isApplied()) {
        return visits;
      }
      // Another process updated the counter first: retry with its value.
    }
  }
}
