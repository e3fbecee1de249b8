package synod.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.client.config.ClientSettings;
import synod.client.exception.RefusedException;
import synod.testsupport.Certificates;
import synod.testsupport.DeadAddress;
import synod.testsupport.FakeNameServer;
import synod.testsupport.FakeNameServer.Scenario;
import synod.testsupport.RemoteGateway;

/** Tests the client with names that have several addresses, and with a failing name server. */
class HostNamesIT {
  private static final String NAME = "store.test";

  @ParameterizedTest
  @ValueSource(
      classes = {
        DeadAndFrozenAddressesAreSkipped.class,
        TheAddressThatWorkedIsRetriedBesideDeadOnes.class,
        AFrozenAddressIsNotRetriedBesideASlowOne.class,
        TlsVerifiesTheNameAtEveryAddress.class,
        ASilentNameServerDelaysNoTimeout.class,
        TheClientFailsOverWithoutANameServer.class,
        AnotherClusterAtALastKnownAddressIsRefused.class
      })
  void scenarioHolds(Class<? extends Scenario> scenario, @TempDir Path directory) throws Exception {
    FakeNameServer.run(scenario, directory);
  }

  private static RemoteGateway gateway(String address, int port) throws IOException {
    return RemoteGateway.store(HttpServer.create(new InetSocketAddress(address, port), 0));
  }

  private static ClientSettings.Builder settings(int port) {
    return ClientSettings.builder()
        .node("store", NAME, port)
        .requestTimeout(Duration.ofSeconds(15));
  }

  private static void read(SynodClient client) throws Exception {
    client.get("key").get(20, TimeUnit.SECONDS);
  }

  static final class DeadAndFrozenAddressesAreSkipped implements Scenario {
    @Override
    public void run(FakeNameServer names, Path directory) throws Exception {
      names.answer(NAME, "127.0.0.2", "127.0.0.3", "127.0.0.4");
      try (ServerSocket frozen = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.3"))) {
        gateway("127.0.0.4", frozen.getLocalPort());

        read(SynodClient.connect(settings(frozen.getLocalPort()).build()));
      }
    }
  }

  /** Trying the dead addresses in turn would take longer than the request's timeout. */
  static final class TheAddressThatWorkedIsRetriedBesideDeadOnes implements Scenario {
    private final List<DeadAddress> dead = new ArrayList<>();

    @Override
    public void run(FakeNameServer names, Path directory) throws Exception {
      names.answer(NAME, "127.0.0.2");
      RemoteGateway first = gateway("127.0.0.2", 0);
      int port = first.port();
      for (int i = 3; i < 13; i++) {
        names.answer(NAME, "127.0.0." + i);
        dead.add(new DeadAddress("127.0.0." + i, port));
      }
      SynodClient client =
          SynodClient.connect(settings(port).attemptTimeout(Duration.ofSeconds(2)).build());
      read(client);

      first.close();
      Future<?> answer;
      try (ServerSocket restarting =
          new ServerSocket(port, 50, InetAddress.getByName("127.0.0.2"))) {
        answer = client.get("key");
        restarting.accept().close();
      }
      gateway("127.0.0.2", port);

      answer.get(20, TimeUnit.SECONDS);
    }
  }

  /** The frozen address would win against every address that is slow to connect. */
  static final class AFrozenAddressIsNotRetriedBesideASlowOne implements Scenario {
    @Override
    @SuppressWarnings("try") // The dead address only has to exist.
    public void run(FakeNameServer names, Path directory) throws Exception {
      names.answer(NAME, "127.0.0.2");
      names.answer(NAME, "127.0.0.3");
      try (ServerSocket frozen = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.2"));
          DeadAddress dead = new DeadAddress("127.0.0.3", frozen.getLocalPort())) {
        names.answer(NAME, "127.0.0.4");
        gateway("127.0.0.4", frozen.getLocalPort());
        ClientSettings settings =
            settings(frozen.getLocalPort()).attemptTimeout(Duration.ofSeconds(2)).build();

        read(SynodClient.connect(settings));

        frozen.accept().close();
        frozen.setSoTimeout(1);
        assertThatThrownBy(frozen::accept).isInstanceOf(SocketTimeoutException.class);
      }
    }
  }

  static final class TlsVerifiesTheNameAtEveryAddress implements Scenario {
    @Override
    public void run(FakeNameServer names, Path directory) throws Exception {
      names.answer(NAME, "127.0.0.2", "127.0.0.3");
      Certificates lab =
          Certificates.make(directory.resolve("lab"), "numbered=127.0.0.2", "named=" + NAME);
      RemoteGateway numbered =
          RemoteGateway.store(lab.server("numbered", new InetSocketAddress("127.0.0.2", 0)));
      RemoteGateway.store(lab.server("named", new InetSocketAddress("127.0.0.3", numbered.port())));

      read(SynodClient.connect(settings(numbered.port()).tls(lab.ca()).build()));

      assertThat(numbered.requests).hasValue(0);
    }
  }

  static final class ASilentNameServerDelaysNoTimeout implements Scenario {
    @Override
    public void run(FakeNameServer names, Path directory) throws Exception {
      names.fallSilent();
      SynodClient client =
          SynodClient.connect(settings(1).requestTimeout(Duration.ofSeconds(3)).build());

      assertThatThrownBy(() -> read(client))
          .hasCauseInstanceOf(RefusedException.class)
          .hasMessageContainingAll(NAME + ":1", "the name server does not answer");
      assertThat(Thread.getAllStackTraces().keySet())
          .filteredOn(thread -> thread.getName().startsWith("synod-dns"))
          .hasSize(1);
    }
  }

  static final class TheClientFailsOverWithoutANameServer implements Scenario {
    @Override
    public void run(FakeNameServer names, Path directory) throws Exception {
      names.answer(NAME, "127.0.0.2", "127.0.0.3");
      RemoteGateway first = gateway("127.0.0.2", 0);
      int port = first.port();
      SynodClient client = SynodClient.connect(settings(port).build());
      read(client);

      names.fallSilent();
      first.close();
      gateway("127.0.0.3", port);

      read(client);
    }
  }

  static final class AnotherClusterAtALastKnownAddressIsRefused implements Scenario {
    @Override
    public void run(FakeNameServer names, Path directory) throws Exception {
      names.answer(NAME, "127.0.0.2");
      RemoteGateway own = gateway("127.0.0.2", 0);
      int port = own.port();
      SynodClient client =
          SynodClient.connect(settings(port).requestTimeout(Duration.ofSeconds(5)).build());
      read(client);

      names.forgetAll();
      own.close();
      gateway("127.0.0.2", port).cluster = "another";

      assertThatThrownBy(() -> read(client)).hasMessageContaining("another cluster answers");
      names.answer(NAME, "127.0.0.2");
      read(client);
    }
  }
}
