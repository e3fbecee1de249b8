package synod.node.maintenance;

import akka.actor.ActorSystem;
import akka.serialization.SerializationExtension;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.util.List;
import synod.node.config.ConfigFiles;
import synod.node.message.Bundle;
import synod.testsupport.FuzzTarget;

/** The fuzz target for the CBOR messages between nodes. */
public final class AkkaFuzzTargets implements AutoCloseable {
  /** Jackson allocates a byte string of up to 250,000 bytes before it reads it. */
  private static final int CBOR_FIXED_BYTES = 1 << 20;

  private static final String SETTINGS =
      """
      akka.actor.provider = local
      akka.loglevel = off
      akka.coordinated-shutdown.run-by-jvm-shutdown-hook = off
      """;

  /** Started on first use, since most targets don't need it. */
  private ActorSystem system;

  public List<FuzzTarget> all() {
    return List.of(
        new FuzzTarget("akka-messages", IOException.class, 256, CBOR_FIXED_BYTES, this::message));
  }

  private ActorSystem system() {
    if (system == null) {
      system =
          ActorSystem.create(
              "fuzz", ConfigFactory.parseString(SETTINGS).withFallback(ConfigFiles.DEFAULT.load()));
    }
    return system;
  }

  /** Akka logs and drops a message whose serializer fails, unless the error is fatal. */
  private void message(byte[] input) throws IOException {
    if (SerializationExtension.get(system()).deserialize(input, Bundle.class).isFailure()) {
      throw new IOException("dropped");
    }
  }

  @Override
  public void close() {
    if (system != null) {
      system.terminate();
      system.getWhenTerminated().toCompletableFuture().join();
    }
  }
}
