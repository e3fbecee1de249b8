package synod.torture.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.CompactionResponse;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.DeleteRangeResponse;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrantResponse;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseKeepAliveResponse;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.LeaseRevokeResponse;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.PutResponse;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchResponse;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/**
 * The file with all observations of a run. Large values are replaced by their length and checksum.
 * The checker reads the file sequentially, so responses never accumulate in memory. Thread-safe.
 */
final class ObservationLog implements Closeable {
  /** Values of at least this many bytes are replaced by their length and checksum. */
  private static final int LARGE = 1_000;

  private static final Pattern DIGEST = Pattern.compile("(\\d+) bytes, CRC \\d+");

  private static final List<Message> TYPES =
      List.of(
          Empty.getDefaultInstance(),
          RangeRequest.getDefaultInstance(),
          RangeResponse.getDefaultInstance(),
          PutRequest.getDefaultInstance(),
          PutResponse.getDefaultInstance(),
          DeleteRangeRequest.getDefaultInstance(),
          DeleteRangeResponse.getDefaultInstance(),
          TxnRequest.getDefaultInstance(),
          TxnResponse.getDefaultInstance(),
          CompactionRequest.getDefaultInstance(),
          CompactionResponse.getDefaultInstance(),
          LeaseGrantRequest.getDefaultInstance(),
          LeaseGrantResponse.getDefaultInstance(),
          LeaseRevokeRequest.getDefaultInstance(),
          LeaseRevokeResponse.getDefaultInstance(),
          LeaseKeepAliveRequest.getDefaultInstance(),
          LeaseKeepAliveResponse.getDefaultInstance(),
          WatchCreateRequest.getDefaultInstance(),
          WatchResponse.getDefaultInstance());

  private final DataOutputStream out;

  ObservationLog(Path file) throws IOException {
    out = new DataOutputStream(new BufferedOutputStream(Files.newOutputStream(file)));
  }

  void append(Observation seen) {
    Message request = digested(seen.request());
    Message response = digested(seen.response());
    synchronized (out) {
      try {
        out.writeUTF(seen.client());
        out.writeUTF(seen.node());
        out.writeLong(seen.start());
        out.writeLong(seen.end());
        write(request);
        write(response);
        out.writeUTF(seen.error());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private void write(Message message) throws IOException {
    out.writeByte(TYPES.indexOf(message.getDefaultInstanceForType()));
    out.writeInt(message.getSerializedSize());
    out.write(message.toByteArray());
  }

  /**
   * Passes the observations of a closed log to the reader, in the order in which they were
   * recorded.
   */
  static void read(Path file, Consumer<Observation> reader) throws IOException {
    try (var in = new DataInputStream(new BufferedInputStream(Files.newInputStream(file)))) {
      while (in.available() > 0) {
        reader.accept(
            new Observation(
                in.readUTF(),
                in.readUTF(),
                in.readLong(),
                in.readLong(),
                read(in),
                read(in),
                in.readUTF()));
      }
    }
  }

  private static Message read(DataInputStream in) throws IOException {
    return TYPES.get(in.readByte()).getParserForType().parseFrom(in.readNBytes(in.readInt()));
  }

  /** Returns the length that a value had before it was recorded. */
  static long length(ByteString value) {
    Matcher digest = DIGEST.matcher(value.toStringUtf8());
    return digest.matches() ? Long.parseLong(digest.group(1)) : value.size();
  }

  private static Message digested(Message message) {
    if (message.getSerializedSize() < LARGE) {
      return message;
    }
    Message.Builder copy = message.newBuilderForType();
    message.getAllFields().forEach((field, value) -> copy.setField(field, digestedField(value)));
    return copy.build();
  }

  private static Object digestedField(Object value) {
    if (value instanceof List<?> list) {
      return list.stream().map(ObservationLog::digestedField).toList();
    }
    if (value instanceof ByteString bytes && bytes.size() >= LARGE) {
      CRC32C checksum = new CRC32C();
      checksum.update(bytes.toByteArray());
      return ByteString.copyFromUtf8(bytes.size() + " bytes, CRC " + checksum.getValue());
    }
    return value instanceof Message message ? digested(message) : value;
  }

  @Override
  public void close() throws IOException {
    synchronized (out) {
      out.close();
    }
  }
}
