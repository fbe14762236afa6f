package example;

import io.primacy.spring.LeaderOnly;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.scheduling.annotation.EnableScheduling;

/** A later version of {@code Payments}, from which all jobs were removed. */
@EnableAutoConfiguration
@EnableScheduling
public class WithoutJobs {

  public static void main(String[] arguments) {
    SpringApplication.run(WithoutJobs.class, arguments);
  }

  @LeaderOnly
  public void pay() {}
}
