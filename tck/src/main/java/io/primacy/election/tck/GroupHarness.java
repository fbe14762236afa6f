package io.primacy.election.tck;

import io.primacy.election.spi.ElectionProvider;
import io.primacy.election.tck.internal.servers.ServerGroup;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;

/** What {@link ServersHarness} and {@link ContainersHarness} do alike. */
abstract class GroupHarness implements BackendHarness {

  private final ElectionProvider provider;

  GroupHarness(ElectionProvider provider) {
    this.provider = provider;
  }

  abstract ServerGroup<?> group();

  /**
   * Returns the addresses through which a node reaches all servers, as {@code host:port,host:port}.
   */
  protected final String connect(String node) {
    return group().network(node).connect();
  }

  @Override
  public final ElectionProvider provider() {
    return provider;
  }

  @Override
  public Duration lease() {
    return Duration.ofSeconds(3);
  }

  @Override
  public Duration eventually() {
    return Duration.ofSeconds(20);
  }

  @Override
  public int rulesAtOnce() {
    return 8;
  }

  @Override
  public Outage stopService() {
    return group().killAll();
  }

  @Override
  public Outage stopOneServer() throws Exception {
    return group().killLeader();
  }

  @Override
  public Outage freezeOneServer() throws Exception {
    return group().freezeLeader();
  }

  @Override
  public Outage powerOffOneServer() throws Exception {
    return group().powerOffLeader();
  }

  /**
   * Returns fault injectors that suspend a process with a signal, or pause a container. If you
   * override {@link #freezeOneServer}, that may not reach your servers, so the list is empty unless
   * you override this method, too. Given an empty list, the kit tests whether its own way of
   * freezing reaches the servers after all.
   */
  @Override
  public List<ServerFaults> faultsOfEachServer() {
    return group().faultsOfEachServer();
  }

  @Override
  public Outage cutOff(String node) {
    return group().network(node).cutOff();
  }

  @Override
  public Outage disturb(String node, Fault fault) {
    return group().network(node).disturb(fault);
  }

  /**
   * Counts the requests that contain the given bytes. If the client encodes values, override this
   * method and pass the encoded content to {@code super}.
   */
  @Override
  public LongSupplier countRequests(String node, byte[] content) {
    return group().network(node).countRequests(content);
  }
}
