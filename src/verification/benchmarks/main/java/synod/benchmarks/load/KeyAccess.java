package synod.benchmarks.load;

/**
 * One operation of a workload, with its key and value.
 *
 * @param value the value of a put; null for a get
 */
public record KeyAccess(OperationKind kind, byte[] key, byte[] value) {}
