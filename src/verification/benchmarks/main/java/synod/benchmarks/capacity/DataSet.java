package synod.benchmarks.capacity;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.HexFormat;
import java.util.SplittableRandom;
import java.util.zip.CRC32C;
import java.util.zip.Deflater;

/**
 * The keys and values of a capacity run. Keys look like those of Kubernetes pods, and consecutive
 * numbers are scattered over the key space. Thread-safe.
 *
 * <p>A value is a random part of one long text of fields, names and IDs, so making it costs only a
 * copy. Values that are stored together share field names, but the text is too long for them to
 * share IDs. A value ends with a checksum of its key and contents, so that it can be verified on
 * its own.
 */
public final class DataSet {
  static final String PREFIX = "/registry/pods/";

  /** The length of every key. */
  public static final int KEY_BYTES = 41;

  public static final int MIN_VALUE_BYTES = 16;
  public static final int MAX_VALUE_BYTES = 1 << 20;

  private static final int TEXT_BYTES = 16 << 20;
  private static final HexFormat HEX = HexFormat.of();

  private static final String[] FIELDS =
      ("apiVersion kind name namespace labels annotations ownerReferences controller managedFields"
              + " containers image ports containerPort protocol resources limits requests memory"
              + " volumeMounts mountPath readOnly livenessProbe periodSeconds imagePullPolicy"
              + " terminationMessagePath restartPolicy serviceAccountName tolerations operator"
              + " conditions lastTransitionTime status reason containerStatuses restartCount")
          .split(" ");

  private static final String[] WORDS =
      ("Always Running Ready True False TCP Exists NoExecute IfNotPresent ReplicaSet ClusterFirst"
              + " default-scheduler kube-controller-manager /dev/termination-log Burstable Update"
              + " /var/run/secrets/kubernetes.io/serviceaccount node.kubernetes.io/unreachable")
          .split(" ");

  private final long keys;
  private final int valueBytes;
  private final byte[] text = text();

  public DataSet(long keys, int valueBytes) {
    this.keys = keys;
    this.valueBytes = valueBytes;
  }

  private static byte[] text() {
    SplittableRandom random = new SplittableRandom(1);
    StringBuilder text = new StringBuilder(TEXT_BYTES + 256);
    byte[] id = new byte[24];
    int field = 0;
    while (text.length() < TEXT_BYTES) {
      // As in real objects, most fields follow their usual predecessor and have their usual value.
      field = random.nextInt(8) == 0 ? random.nextInt(FIELDS.length) : (field + 1) % FIELDS.length;
      String value = WORDS[field % WORDS.length];
      if (random.nextInt(3) == 0) {
        random.nextBytes(id);
        value = Base64.getEncoder().encodeToString(id);
      }
      text.append('"').append(FIELDS[field]).append("\":\"").append(value).append("\",");
    }
    return text.toString().getBytes(US_ASCII);
  }

  long keys() {
    return keys;
  }

  int valueBytes() {
    return valueBytes;
  }

  /** The length of all keys and values. */
  long bytes() {
    return keys * (KEY_BYTES + valueBytes);
  }

  static byte[] key(long number) {
    // Multiplication by an odd number is a permutation, so all keys are different.
    String id = HEX.toHexDigits(number * 0x9e3779b97f4a7c15L);
    return (PREFIX + "ns-" + id.substring(0, 2) + "/pod-" + id).getBytes(US_ASCII);
  }

  byte[] value(byte[] key, SplittableRandom random) {
    byte[] value = new byte[valueBytes];
    int end = valueBytes - Integer.BYTES;
    System.arraycopy(text, random.nextInt(text.length - end), value, 0, end);
    ByteBuffer.wrap(value)
        .putInt(end, checksum(ByteBuffer.wrap(key), ByteBuffer.wrap(value, 0, end)));
    return value;
  }

  /** Whether a value was made for this key and is unchanged. Consumes both buffers. */
  boolean isIntact(ByteBuffer key, ByteBuffer value) {
    if (value.remaining() != valueBytes) {
      return false;
    }
    int end = value.limit() - Integer.BYTES;
    int stored = value.getInt(end);
    return stored == checksum(key, value.limit(end));
  }

  private static int checksum(ByteBuffer key, ByteBuffer contents) {
    CRC32C checksum = new CRC32C();
    checksum.update(key);
    checksum.update(contents);
    return (int) checksum.getValue();
  }

  /** The share of its size that remains when a value is compressed on its own with deflate. */
  double compressedShare() {
    int samples = 20;
    SplittableRandom random = new SplittableRandom(1);
    byte[] output = new byte[2 * valueBytes + 64];
    Deflater deflater = new Deflater();
    double compressed = 0;
    for (int i = 0; i < samples; i++) {
      deflater.reset();
      deflater.setInput(value(key(i), random));
      deflater.finish();
      compressed += deflater.deflate(output);
    }
    deflater.end();
    return compressed / samples / valueBytes;
  }
}
