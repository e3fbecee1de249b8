package synod.api.etcd.stream;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import synod.etcd.messages.KeyValue;
import synod.store.mvcc.KeyVersion;
import synod.store.mvcc.MvccView;

/** A value of a streamed field of a {@link StreamedMessage}. */
public sealed interface Element permits StreamedMessage, Element.Bytes, Element.Stored {
  /** The length in protobuf's encoding, without the tag and the length prefix. Reads no values. */
  long length();

  /** A value of type {@code bytes}. */
  record Bytes(byte[] bytes) implements Element {
    @Override
    public long length() {
      return bytes.length;
    }
  }

  /** A {@code KeyValue} message whose value is read from the store when it is encoded. */
  record Stored(MvccView keys, KeyVersion version, boolean withValue) implements Element {
    private static final int KEY = KeyValue.KEY_FIELD_NUMBER;
    private static final int CREATED = KeyValue.CREATE_REVISION_FIELD_NUMBER;
    private static final int MODIFIED = KeyValue.MOD_REVISION_FIELD_NUMBER;
    private static final int VERSION = KeyValue.VERSION_FIELD_NUMBER;
    private static final int VALUE = KeyValue.VALUE_FIELD_NUMBER;
    private static final int LEASE = KeyValue.LEASE_FIELD_NUMBER;

    boolean hasValue() {
      return withValue && version.valueBytes() > 0;
    }

    @Override
    public long length() {
      return StreamedMessage.fieldLength(KEY, version.key().length)
          + length(CREATED, version.createRevision())
          + length(MODIFIED, version.modRevision())
          + length(VERSION, version.version())
          + (hasValue() ? StreamedMessage.fieldLength(VALUE, version.valueBytes()) : 0)
          + length(LEASE, version.lease());
    }

    private static int length(int field, long number) {
      return number == 0 ? 0 : CodedOutputStream.computeInt64Size(field, number);
    }

    /**
     * @param out writes to the end of {@code slice}
     * @return the stream for the rest of the slice, because a stream cannot skip the value
     */
    CodedOutputStream writeTo(CodedOutputStream out, byte[] slice) throws IOException {
      out.writeByteArray(KEY, version.key());
      write(out, CREATED, version.createRevision());
      write(out, MODIFIED, version.modRevision());
      write(out, VERSION, version.version());
      CodedOutputStream rest = out;
      if (hasValue()) {
        out.writeTag(VALUE, WireFormat.WIRETYPE_LENGTH_DELIMITED);
        out.writeUInt32NoTag(version.valueBytes());
        keys.copyValue(version, slice, slice.length - out.spaceLeft());
        int left = out.spaceLeft() - version.valueBytes();
        rest = CodedOutputStream.newInstance(slice, slice.length - left, left);
      }
      write(rest, LEASE, version.lease());
      return rest;
    }

    private static void write(CodedOutputStream out, int field, long number) throws IOException {
      if (number != 0) {
        out.writeInt64(field, number);
      }
    }
  }
}
