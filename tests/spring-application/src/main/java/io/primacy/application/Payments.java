package io.primacy.application;

import io.primacy.spring.LeaderOnly;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.event.EventListener;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/**
 * The quick start's application, which also reads its database when it starts. Prints the type of
 * each event with the time. Runs without Primacy, too: Java ignores an annotation that is not on
 * the class path.
 */
@SpringBootApplication
@EnableScheduling
public class Payments {

  Payments(JdbcTemplate database) {
    database.execute("select 1");
  }

  public static void main(String[] arguments) {
    SpringApplication.run(Payments.class, arguments);
  }

  @Scheduled(fixedDelay = 1000)
  @LeaderOnly
  void pay() {}

  @EventListener
  void print(Object event) {
    System.out.println(event.getClass().getSimpleName() + " " + System.nanoTime());
  }
}
