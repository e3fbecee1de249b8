package synod.bench.load;

/**
 * One operation of a load, with its keys and value.
 *
 * @param other a second key that a transaction puts; null otherwise
 * @param value the value of a put, or of both puts of a transaction; null otherwise
 */
public record KeyAccess(OperationKind kind, byte[] key, byte[] other, byte[] value) {}
