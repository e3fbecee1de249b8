package synod.lab.etcd;

/**
 * Violations of etcd's guarantees that the storage engine is known to commit. A run counts and
 * prints them but does not fail. When one is fixed, delete its constant: the compiler then points
 * to the exception that the checker makes for it.
 */
enum KnownFailure {
  PREV_KV_OMITTED("an event lacks prev_kv because its revision ended megabytes of values"),
  PRESENT_COMPACTED("a read of the present fails with \"compacted\" during a compaction"),
  ANSWER_LOST("a write that also reads is applied, but times out during a compaction"),
  SERIALIZABLE_GOES_BACK(
      "a serializable read is older than an earlier read at the same node, as after a restart");

  private final String description;

  KnownFailure(String description) {
    this.description = description;
  }

  String description() {
    return description;
  }
}
