package synod.bench.load;

import java.util.Locale;

/** Kind of an operation. */
public enum OperationKind {
  PUT,
  GET,
  DELETE,
  /**
   * A transaction that, if its key exists, puts that key and a second key, and then reads the first
   * key.
   */
  TXN;

  /** The kind in lower case, as in options and output. */
  String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
