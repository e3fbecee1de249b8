package synod.benchmarks.load;

/** Kind of an operation. */
public enum OperationKind {
  PUT,
  GET
}
