package io.primacy.ledger.workers;

import io.primacy.election.Candidacy;
import io.primacy.election.Elections;
import io.primacy.election.HeldLock;
import io.primacy.election.LeaderElection;
import io.primacy.election.Locks;
import io.primacy.election.Shards;
import io.primacy.election.service.ElectionService;
import io.primacy.election.service.ServiceConfig;
import io.primacy.election.service.health.NamedCheck;
import io.primacy.election.service.health.Schedule;
import io.primacy.fence.jdbc.FencedContender;
import io.primacy.fence.jdbc.JdbcFence;
import io.primacy.fence.jdbc.LockFence;
import io.primacy.ledger.workers.Flows.Flow;
import java.time.Duration;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.slf4j.LoggerFactory;
import org.springframework.boot.SpringApplication;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** A process with each kind of fenced worker that the manual shows. */
public final class Workers {

  private Workers() {}

  /** The arguments are the node's name, ZooKeeper's address and the settings of the pools. */
  public static void main(String[] arguments) throws Exception {
    String node = arguments[0];
    String zookeeper = arguments[1];
    PoolSettings database = PoolSettings.parse(arguments[2]);
    System.getProperties().putAll(database.properties());
    SpringApplication.run(
        PaymentJob.class,
        "--spring.main.web-application-type=none",
        "--primacy.election.provider=zookeeper",
        "--primacy.election.zookeeper.connect=" + zookeeper);

    Properties settings = new Properties();
    settings.put("primacy.election.node", node);
    settings.put("primacy.election.provider", "zookeeper");
    settings.put("primacy.election.zookeeper.connect", zookeeper);
    settings.put("primacy.elections[0].name", "ledger");
    ServiceConfig config = ServiceConfig.parse(settings);
    Elections elections = Elections.open(config.elections());

    DataSource ofShards = database.newPool();
    CustomerWorker worker =
        new CustomerWorker(
            elections,
            ofShards,
            new DriverManagerDataSource(database.url(), "payments", ""),
            new Flows(ofShards));
    ElectionService.builder(elections)
        .configure(config)
        .components("ledger", new Bookkeeper(elections, database.newPool()))
        .healthCheck(new NamedCheck("flows", Set.of(), Schedule.DEFAULT, worker))
        .build()
        .start();
    sendFlows(worker.join(), worker);

    LeaderElection retrying = elections.election("retrying");
    JdbcFence fence = JdbcFence.of(database.newPool(), "retrying");
    retrying.campaign(
        Candidacy.plain(), new FencedContender(retrying, fence, node, new RetryingWorker()));

    LockFence lockFence = LockFence.of(database.newPool());
    everySecond("locks", () -> spend(elections.locks("coins"), lockFence, node));
    throw elections.failed().toCompletableFuture().join();
  }

  private static void sendFlows(Shards customers, CustomerWorker worker) {
    Map<String, String> oneOfEachShard = new TreeMap<>();
    for (int i = 0; i < 1000; i++) {
      oneOfEachShard.put(customers.shardOf("customer-" + i), "customer-" + i);
    }
    for (String customer : oneOfEachShard.values()) {
      everySecond(
          customer,
          () ->
              customers.ifOwned(
                  customer,
                  owned ->
                      worker.accept(
                          owned,
                          new Flow(customer + "/" + UUID.randomUUID(), owned.token().value()))));
    }
  }

  private static int spend(Locks coins, LockFence fence, String node) throws Exception {
    try (HeldLock lock =
        coins.tryLock(Set.of("coin"), "flow", Duration.ofSeconds(5)).orElseThrow()) {
      return fence
          .enter(lock)
          .transact(connection -> {
            try (var insert =
                connection.prepareStatement(
                    "insert into entry (worker, token, node) values ('locks', ?, ?)")) {
              insert.setLong(1, lock.token("coin").value());
              insert.setString(2, node);
              return insert.executeUpdate();
            }
          });
    }
  }

  /** Repeats a task on a thread of its own, whatever the task throws. */
  static void everySecond(String name, Callable<?> task) {
    Runnable attempt =
        () -> {
          try {
            task.call();
          } catch (Exception e) {
            LoggerFactory.getLogger(Workers.class).info("{}: {}", name, e.toString());
          }
        };
    Executors.newSingleThreadScheduledExecutor()
        .scheduleWithFixedDelay(attempt, 0, 1, TimeUnit.SECONDS);
  }
}
