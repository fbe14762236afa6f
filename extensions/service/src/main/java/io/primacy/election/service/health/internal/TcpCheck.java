package io.primacy.election.service.health.internal;

import io.primacy.election.internal.admin.Durations;
import io.primacy.election.internal.stores.JvmProxy;
import io.primacy.election.service.health.HealthCheck;
import io.primacy.election.service.health.Schedule;
import io.primacy.election.spi.Setting;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;

/** Checks that a TCP connection can be opened. Sends nothing. */
final class TcpCheck implements DescribedCheck {

  private static final Setting<InetSocketAddress> ADDRESS =
      Setting.of("address", "where to connect", "write host:port", Addresses::parse);

  static final CheckConfig.Type TYPE =
      new CheckConfig.Type(
          "tcp",
          List.of(ADDRESS),
          Schedule.DEFAULT,
          settings -> new TcpCheck(settings.get(ADDRESS)));

  private final InetSocketAddress address; // Resolved again for each check.

  TcpCheck(InetSocketAddress address) {
    this.address = address;
  }

  @Override
  public List<String> servers() {
    return List.of("socket://" + Addresses.format(address));
  }

  @Override
  public HealthCheck.Result check(Duration timeout) throws IOException {
    try (Socket socket = new Socket()) {
      InetSocketAddress resolved =
          new InetSocketAddress(address.getHostString(), address.getPort());
      if (resolved.isUnresolved()) {
        return HealthCheck.Result.unhealthy("cannot " + describeAttempt() + ": unknown host");
      }
      socket.connect(resolved, Durations.intMillis(timeout));
      return HealthCheck.Result.healthy(Addresses.format(address) + " accepts");
    } catch (IOException e) {
      return HealthCheck.Result.unhealthy(
          "cannot " + describeAttempt() + ": " + FailureReason.of(e));
    }
  }

  @Override
  public String describeAttempt() {
    return "connect to "
        + Addresses.format(address)
        + JvmProxy.describe("socket://" + Addresses.format(address));
  }
}
