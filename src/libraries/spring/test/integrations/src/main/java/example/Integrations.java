package example;

import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import net.javacrumbs.shedlock.core.LockAssert;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.EventListener;
import org.springframework.integration.leader.event.OnGrantedEvent;
import org.springframework.integration.leader.event.OnRevokedEvent;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** Uses each integration once, prints the results, and shuts down. */
@SpringBootApplication
@EnableScheduling
@EnableSchedulerLock(defaultLockAtMostFor = "10m")
public class Integrations {
  private static final CountDownLatch DONE = new CountDownLatch(2);

  @Autowired LockRegistry<Lock> locks;

  @EventListener
  public void granted(OnGrantedEvent event) {
    System.out.println("granted " + event.getRole());
    DONE.countDown();
  }

  @EventListener
  public void revoked(OnRevokedEvent event) {
    System.out.println("revoked " + event.getRole());
  }

  @Scheduled(fixedDelay = 1, timeUnit = TimeUnit.HOURS)
  @SchedulerLock(name = "report")
  public void report() {
    LockAssert.assertLocked();
    System.out.println("scheduled under a lock");
    DONE.countDown();
  }

  public void order() throws InterruptedException {
    locks.executeLocked("order", () -> System.out.println("locked order"));
  }

  public static void main(String[] arguments) throws Exception {
    try (ConfigurableApplicationContext context = SpringApplication.run(Integrations.class)) {
      DONE.await(1, TimeUnit.MINUTES);
      context.getBean(Integrations.class).order();
      String port = context.getEnvironment().getProperty("local.server.port");
      System.out.println("health " + get(port, "health/synod"));
      System.out.println("metric " + get(port, "metrics/synod.election.leader"));
    }
  }

  private static String get(String port, String path) throws Exception {
    URI uri = URI.create("http://127.0.0.1:" + port + "/actuator/" + path);
    try (InputStream body = uri.toURL().openStream()) {
      return new String(body.readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
