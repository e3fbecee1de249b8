package synod.bench.load;

/**
 * One operation of a workload, with its keys and value.
 *
 * @param other the second key that a transaction puts; null for other operations
 * @param value the value of a put, or of both puts of a transaction; null for other operations
 */
public record KeyAccess(OperationKind kind, byte[] key, byte[] other, byte[] value) {}
