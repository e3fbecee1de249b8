package example;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import synod.spring.SynodLeadership;

@SpringBootApplication
@EnableScheduling
public class Billing {
  @Autowired SynodLeadership leadership;

  @Scheduled(fixedRate = 250)
  void bill() {
    leadership.current().ifPresent(term -> System.out.println("billing, token " + term.token()));
  }

  public static void main(String[] arguments) {
    SpringApplication.run(Billing.class, arguments);
  }
}
