package synod.node.framing;

import akka.remote.artery.EnvelopeBuffer;
import akka.stream.Attributes;
import akka.stream.FlowShape;
import akka.stream.Inlet;
import akka.stream.Outlet;
import akka.stream.stage.AbstractInOutHandler;
import akka.stream.stage.AsyncCallback;
import akka.stream.stage.GraphStage;
import akka.stream.stage.GraphStageLogic;
import akka.util.ByteString;
import com.typesafe.config.Config;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Reads the frames of one inbound connection to an Akka port, in Artery's TCP format: {@code AKKA},
 * a stream id, and then each message's length and content.
 *
 * <p>Without TLS, anyone who can reach the port can send arbitrary bytes. Therefore a frame above
 * Akka's maximum size closes its connection, and the unfinished frames of all connections share a
 * memory limit ({@link UnfinishedFrames}).
 */
public abstract class FrameReader extends GraphStage<FlowShape<ByteString, EnvelopeBuffer>> {
  private static final byte[] MAGIC = "AKKA".getBytes(StandardCharsets.US_ASCII);

  private static final int CONTROL = 1;

  /** Akka's large-message stream. Synod does not use it, but an embedding application may. */
  private static final int LARGE = 3;

  private static final String SETTINGS = "akka.remote.artery.advanced.";

  /** Initial buffer size for a frame. The buffer grows only as data arrives. */
  private static final int FIRST_BYTES = 1 << 10;

  /** Memory limit for unfinished frames, as a multiple of the maximum ordinary frame size. */
  private static final int MAX_UNFINISHED = 16;

  private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

  private static final UnfinishedFrames UNFINISHED = new UnfinishedFrames();

  private final Inlet<ByteString> in = Inlet.create("FrameReader.in");
  private final Outlet<EnvelopeBuffer> out = Outlet.create("FrameReader.out");
  private final FlowShape<ByteString, EnvelopeBuffer> shape = FlowShape.of(in, out);

  @Override
  public FlowShape<ByteString, EnvelopeBuffer> shape() {
    return shape;
  }

  @Override
  public GraphStageLogic createLogic(Attributes attributes) {
    return new Connection();
  }

  private final class Connection extends GraphStageLogic {
    /** Bytes that were received but not yet parsed. */
    private ByteBuffer rest = NOTHING;

    /** Holds the connection header first, and then each frame's length prefix. */
    private final ByteBuffer head =
        ByteBuffer.allocate(MAGIC.length + 1).order(ByteOrder.LITTLE_ENDIAN);

    /** The stream id; 0 until the connection header has been read. */
    private int stream;

    private Config settings;
    private long maxLength;
    private long maxUnfinished;

    /** The frame being read, which grows as its content arrives; null between frames. */
    private byte[] frame;

    private int length;
    private int filled;

    /** Closes this connection if its frame is still unfinished. Callable from any thread. */
    private Runnable evict;

    Connection() {
      super(shape);
      setHandlers(
          in,
          out,
          new AbstractInOutHandler() {
            @Override
            public void onPush() {
              rest = grab(in).asByteBuffer();
              advance();
            }

            @Override
            public void onPull() {
              advance();
            }

            @Override
            public void onUpstreamFinish() {
              if (!rest.hasRemaining()) {
                completeStage();
              }
            }
          });
    }

    @Override
    public void preStart() {
      settings = materializer().system().settings().config();
      maxLength = settings.getBytes(SETTINGS + "maximum-frame-size");
      maxUnfinished = MAX_UNFINISHED * maxLength;
      AsyncCallback<String> end =
          createAsyncCallback(
              reason -> {
                if (frame != null) {
                  failStage(new BadFrame(reason));
                }
              });
      evict = () -> end.invoke("too many frames are unfinished, and this one is the oldest");
    }

    @Override
    public void postStop() {
      UNFINISHED.release(evict);
    }

    /** Emits the next frame, or requests more bytes. */
    private void advance() {
      try {
        EnvelopeBuffer next = next();
        if (next != null) {
          push(out, next);
        } else if (isClosed(in)) {
          completeStage();
        } else {
          pull(in);
        }
      } catch (BadFrame e) {
        failStage(e);
      }
    }

    /** Returns the next complete frame, or null if more bytes are needed. */
    private EnvelopeBuffer next() throws BadFrame {
      while (rest.hasRemaining()) {
        if (frame == null) {
          readHead();
        } else {
          fill();
        }
        if (frame != null && filled == length) {
          return finish();
        }
      }
      // Release the consumed buffer: it may be large, and more bytes may never arrive.
      rest = NOTHING;
      if (frame != null) {
        UNFINISHED.hold(evict, frame.length, maxUnfinished);
      }
      return null;
    }

    private void readHead() throws BadFrame {
      while (head.hasRemaining() && rest.hasRemaining()) {
        head.put(rest.get());
      }
      if (head.hasRemaining()) {
        return;
      }
      if (stream == 0) {
        stream = head.get(MAGIC.length);
        if (!Arrays.equals(head.array(), 0, MAGIC.length, MAGIC, 0, MAGIC.length)
            || stream < CONTROL
            || stream > LARGE) {
          throw new BadFrame("it does not speak Akka's protocol");
        }
        if (stream == LARGE) {
          maxLength = settings.getBytes(SETTINGS + "maximum-large-frame-size");
        }
      } else {
        length = head.getInt(0);
        if (length < 0 || length > maxLength) {
          throw new BadFrame("a frame of " + length + " bytes, expected at most " + maxLength);
        }
        frame = new byte[Math.min(length, Math.max(FIRST_BYTES, rest.remaining()))];
        filled = 0;
      }
      head.clear().limit(Integer.BYTES);
    }

    private void fill() {
      int count = Math.min(rest.remaining(), length - filled);
      if (filled + count > frame.length) {
        int larger = Math.max(filled + count, Math.min(length, 2 * frame.length));
        frame = Arrays.copyOf(frame, larger);
      }
      rest.get(frame, filled, count);
      filled += count;
    }

    private EnvelopeBuffer finish() {
      EnvelopeBuffer whole =
          new EnvelopeBuffer(ByteBuffer.wrap(frame).order(ByteOrder.LITTLE_ENDIAN));
      whole.setStreamId(stream);
      frame = null;
      UNFINISHED.release(evict);
      return whole;
    }
  }

  /** A protocol violation or eviction that closes the connection. */
  private static final class BadFrame extends Exception {
    private static final long serialVersionUID = 1L;

    BadFrame(String reason) {
      super("a connection to the Akka port is refused: " + reason, null, false, false);
    }
  }
}
