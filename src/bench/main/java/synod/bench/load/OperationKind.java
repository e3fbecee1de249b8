package synod.bench.load;

import java.util.Locale;

/** Kind of an operation. */
public enum OperationKind {
  PUT,
  GET,
  DELETE,
  /** A transaction: if its key exists, puts it and another key, and gets it. */
  TXN;

  /** The kind in lower case, as in options and output. */
  String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
