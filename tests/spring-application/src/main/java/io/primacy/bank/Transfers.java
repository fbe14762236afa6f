package io.primacy.bank;

import io.primacy.election.NotLeadingException;
import io.primacy.spring.LeaderOnly;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;

/**
 * Runs TPC-B through the starter, in alternating blocks with and without {@code fenced = true}.
 * Prints {@code ROUND} and the milliseconds per transaction of both for each pair of blocks. Needs
 * the tables of the benchmark {@code fence}.
 */
@SpringBootApplication
public class Transfers {

  private static final int CONNECTIONS = 32;
  private static final int EACH = 30;
  private static final int BRANCHES = 100;
  private static final int ATTEMPTS = 600;

  private final JdbcTemplate database;
  private final int accounts;

  Transfers(JdbcTemplate database) {
    this.database = database;
    this.accounts = database.queryForList("select id from account", Integer.class).size();
  }

  /** Takes {@code --rounds=N}, after as many rounds for warming up. */
  public static void main(String[] arguments) throws Exception {
    System.setProperty("spring.datasource.hikari.maximum-pool-size", String.valueOf(CONNECTIONS));
    ExecutorService threads = Executors.newFixedThreadPool(CONNECTIONS);
    try (ConfigurableApplicationContext context =
        SpringApplication.run(Transfers.class, arguments)) {
      Transfers bank = context.getBean(Transfers.class);
      awaitLeadership(bank);
      int rounds = context.getEnvironment().getRequiredProperty("rounds", Integer.class);
      List<LongSupplier> variants = List.of(bank::unfenced, bank::fenced);
      for (int round = -rounds; round < rounds; round++) {
        double[] times = new double[variants.size()];
        for (int turn = 0; turn < times.length; turn++) {
          int variant = Math.floorMod(round + turn, times.length);
          times[variant] = block(threads, variants.get(variant));
        }
        if (round >= 0) {
          System.out.println("ROUND " + times[0] + " " + times[1]);
        }
      }
    } finally {
      threads.shutdownNow();
    }
  }

  private static void awaitLeadership(Transfers bank) throws InterruptedException {
    for (int i = 0; i < ATTEMPTS; i++) {
      try {
        bank.fenced();
        return;
      } catch (NotLeadingException _) {
        Thread.sleep(100);
      }
    }
    throw new IllegalStateException("The application did not become the leader within a minute.");
  }

  private static double block(ExecutorService threads, LongSupplier transfer) throws Exception {
    Callable<Long> share = () -> LongStream.generate(transfer).limit(EACH).sum();
    long begun = System.nanoTime();
    for (Future<Long> done : threads.invokeAll(Collections.nCopies(CONNECTIONS, share))) {
      done.get();
    }
    return (System.nanoTime() - begun) / 1e6 / (CONNECTIONS * EACH);
  }

  @LeaderOnly(unfenced = true)
  @Transactional
  long unfenced() {
    return transfer();
  }

  @LeaderOnly(fenced = true)
  @Transactional
  long fenced() {
    return transfer();
  }

  private long transfer() {
    int account = 1 + ThreadLocalRandom.current().nextInt(accounts);
    int amount = ThreadLocalRandom.current().nextInt(-5_000, 5_000);
    database.update("update account set balance = balance + ? where id = ?", amount, account);
    database.queryForObject("select balance from account where id = ?", Long.class, account);
    database.update(
        "update teller set balance = balance + ? where id = ?",
        amount,
        1 + account % (10 * BRANCHES));
    database.update(
        "update branch set balance = balance + ? where id = ?", amount, 1 + account % BRANCHES);
    return database.update("insert into line (token, word) values (?, ?)", 1, "moved " + amount);
  }
}
