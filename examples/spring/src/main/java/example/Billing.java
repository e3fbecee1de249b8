package example;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import synod.spring.LeaderOnly;

@SpringBootApplication
@EnableScheduling
public class Billing {
  @LeaderOnly
  @Scheduled(fixedRate = 250)
  void bill(long fencingToken) {
    System.out.println("billing, token " + fencingToken);
  }

  public static void main(String[] arguments) {
    SpringApplication.run(Billing.class, arguments);
  }
}
