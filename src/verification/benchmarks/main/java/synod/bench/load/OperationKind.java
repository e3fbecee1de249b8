package synod.bench.load;

/** Kind of an operation. */
public enum OperationKind {
  PUT,
  GET
}
