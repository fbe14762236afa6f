package example;

import io.primacy.spring.LeaderOnly;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** An application whose jobs succeed, fail, never end, and wait for their first run. */
@EnableAutoConfiguration
@EnableScheduling
public class Payments {

  public static void main(String[] arguments) {
    SpringApplication.run(Payments.class, arguments);
  }

  @Scheduled(fixedRateString = "P1D")
  @LeaderOnly
  public void report() throws InterruptedException {
    Thread.sleep(100);
  }

  @Scheduled(fixedRateString = "P1D")
  @LeaderOnly
  public void export() {
    throw new IllegalStateException("This job always fails");
  }

  @Scheduled(fixedRateString = "P1D")
  @LeaderOnly
  public void pay() throws InterruptedException {
    Thread.sleep(Long.MAX_VALUE);
  }

  @Scheduled(fixedRateString = "P1D", initialDelayString = "P1D")
  @LeaderOnly
  public void clean() {}
}
