package io.primacy.ledger.workers;

import io.primacy.election.Elections;
import io.primacy.spring.LeaderOnly;
import io.primacy.spring.PrimacyAutoConfiguration;
import javax.sql.DataSource;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.annotation.Transactional;

/** A Spring application with one fenced job. */
@ImportAutoConfiguration({
  DataSourceAutoConfiguration.class,
  DataSourceTransactionManagerAutoConfiguration.class,
  TransactionAutoConfiguration.class,
  PrimacyAutoConfiguration.class
})
@EnableScheduling
public class PaymentJob {

  private final JdbcTemplate database;
  private final Elections elections;

  PaymentJob(DataSource source, Elections elections) {
    this.database = new JdbcTemplate(source);
    this.elections = elections;
  }

  @Scheduled(fixedDelay = 1000)
  @LeaderOnly
  @Transactional
  public void book() {
    long token = elections.election("payments").leadership().orElseThrow().token().value();
    database.update("insert into entry (worker, token) values ('job', ?)", token);
  }
}
