package com.example.corda;

import static java.util.Collections.singleton;
import static java.util.concurrent.TimeUnit.MINUTES;

import java.io.File;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeoutException;
import net.corda.client.rpc.CordaRPCClient;
import net.corda.client.rpc.CordaRPCConnection;
import net.corda.core.contracts.StateAndRef;
import net.corda.core.messaging.CordaRPCOps;
import net.corda.core.messaging.FlowHandle;
import net.corda.core.node.services.Vault;
import net.corda.core.node.services.vault.PageSpecification;
import net.corda.core.node.services.vault.QueryCriteria.VaultQueryCriteria;
import net.corda.core.node.services.vault.Sort;
import net.corda.core.node.services.vault.SortAttribute;
import net.corda.core.utilities.NetworkHostAndPort;
import net.corda.finance.contracts.asset.Cash;

/** Issues 1, 2, 3... cents until the file "finish" exists, and then checks the vault. */
final class Client {
  /* Several flows at once, so that a stop interrupts them at different stages. */
  private static final int BATCH = 10;

  private final ExecutorService calls = Executors.newCachedThreadPool();
  private String node = "big";
  private CordaRPCConnection connection;

  public static void main(String[] args) {
    try {
      new Client().run();
      System.exit(0);
    } catch (Exception e) {
      e.printStackTrace();
      System.exit(1);
    }
  }

  private void run() throws Exception {
    Map<Long, Integer> bookings = new TreeMap<>();
    while (!new File("finish").exists()) {
      long first = bookings.size() + 1;
      long start = System.nanoTime();
      retry(() -> issueBatch(first)).forEach(request -> bookings.put(request, 0));
      long millis = (System.nanoTime() - start) / 1_000_000;
      System.out.println(
          node + " confirmed request " + bookings.size() + " after " + millis + " ms");
    }
    int requests = bookings.size();
    for (StateAndRef<Cash.State> cash : readVault()) {
      bookings.merge(cash.getState().getData().getAmount().getQuantity(), 1, Integer::sum);
    }
    bookings.entrySet().removeIf(each -> each.getKey() <= requests && each.getValue() == 1);
    if (!bookings.isEmpty()) {
      throw new IllegalStateException("Not booked exactly once (request=count): " + bookings);
    }
    System.out.println(
        "The vault shows that all " + requests + " requests were booked exactly once.");
  }

  private Set<Long> issueBatch(long first) throws Exception {
    CordaRPCOps corda = connection.getProxy();
    Map<Long, FlowHandle<?>> flows = new TreeMap<>();
    for (long n = first; n < first + BATCH; n++) {
      // With a client id that Corda knows, this attaches to the first attempt's flow.
      flows.put(n, corda.startFlowDynamicWithClientId("request-" + n, IssueOnce.class, n));
    }
    for (FlowHandle<?> flow : flows.values()) {
      flow.getReturnValue().get();
    }
    return flows.keySet();
  }

  private List<StateAndRef<Cash.State>> readVault() throws Exception {
    SortAttribute id = new SortAttribute.Standard(Sort.CommonStateAttribute.STATE_REF_TXN_ID);
    Sort order = new Sort(singleton(new Sort.SortColumn(id, Sort.Direction.ASC)));
    VaultQueryCriteria all = new VaultQueryCriteria();
    List<StateAndRef<Cash.State>> states = new ArrayList<>();
    for (int number = 1; ; number++) {
      PageSpecification range = new PageSpecification(number, 100);
      Vault.Page<Cash.State> page =
          retry(() -> connection.getProxy().vaultQueryBy(all, range, order, Cash.State.class));
      states.addAll(page.getStates());
      if (number * range.getPageSize() >= page.getTotalStatesAvailable()) {
        return states;
      }
    }
  }

  /* Tries the two nodes in turn. Each wait has a timeout, because a frozen node never answers. */
  private <T> T retry(Callable<T> call) throws Exception {
    for (long start = System.nanoTime(); System.nanoTime() - start < MINUTES.toNanos(12); ) {
      try {
        if (connection == null) {
          int port = node.equals("big") ? 10013 : 10023;
          CordaRPCClient rpc = new CordaRPCClient(new NetworkHostAndPort("127.0.0.1", port));
          connection = calls.submit(() -> rpc.start("demo", "demo")).get(1, MINUTES);
        }
        return calls.submit(call).get(1, MINUTES);
      } catch (ExecutionException | TimeoutException e) {
        System.out.println(node + " failed: " + e);
        if (connection != null) {
          calls.execute(connection::forceClose);
          connection = null;
        }
        node = node.equals("big") ? "small" : "big";
        Thread.sleep(1000);
      }
    }
    throw new TimeoutException("Neither node has answered for 12 minutes");
  }
}
