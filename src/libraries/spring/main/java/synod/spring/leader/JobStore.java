package synod.spring.leader;

import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import synod.client.Ownership;
import synod.client.SynodClient;
import synod.spring.key.KeyNames;

/**
 * Keeps the progress of each job in one key. Calls block for at most one request timeout, and throw
 * the client's exceptions. Thread-safe.
 */
public final class JobStore {
  private static final String RAN = "ran ";
  private static final String REGISTERED = "registered ";

  private final SynodClient client;
  private final String prefix;

  /**
   * A job's progress. It does not contain the next firing, so that a changed schedule applies at
   * once.
   *
   * @param time what the last run has {@link JobSchedule#covered covered}, or when a job that has
   *     not run was registered
   */
  record Progress(boolean hasRun, Instant time) {
    Instant due(JobSchedule schedule) {
      return hasRun ? schedule.next(time) : schedule.first(time);
    }
  }

  /**
   * Creates a store. Sends no request.
   *
   * @param prefix the prefix of the jobs' keys
   */
  public JobStore(SynodClient client, String prefix) {
    this.client = client;
    this.prefix = prefix;
  }

  String key(String election, String job) {
    return KeyNames.key(KeyNames.key(prefix, election) + "/", job);
  }

  Optional<Progress> read(String key) {
    return client.get(key).block().text().map(text -> parse(key, text));
  }

  /** Returns false, and changes nothing, if the store no longer knows the writer as the leader. */
  boolean write(String key, Progress progress, Ownership leadership) {
    return client
        .transaction()
        .ifHeld(leadership)
        .put(key, (progress.hasRun ? RAN : REGISTERED) + progress.time)
        .commit()
        .block()
        .succeeded();
  }

  private static Progress parse(String key, String text) {
    boolean hasRun = text.startsWith(RAN);
    try {
      return new Progress(hasRun, Instant.parse(text.replace(hasRun ? RAN : REGISTERED, "")));
    } catch (DateTimeParseException e) {
      throw new IllegalStateException(
          "the key " + key + " does not contain a job's progress: delete it to restart the job", e);
    }
  }
}
