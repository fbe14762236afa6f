package io.primacy.election.service.health;

import io.primacy.election.spi.JvmProxy;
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

  static final CheckType TYPE =
      new CheckType(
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
    return List.of("socket://" + Addresses.text(address));
  }

  @Override
  public HealthCheck.Result check(Duration limit) throws IOException {
    try (Socket socket = new Socket()) {
      InetSocketAddress now = new InetSocketAddress(address.getHostString(), address.getPort());
      if (now.isUnresolved()) {
        return HealthCheck.Result.unhealthy("cannot " + attempt() + ": unknown host");
      }
      socket.connect(now, (int) limit.toMillis());
      return HealthCheck.Result.healthy(Addresses.text(address) + " accepts");
    } catch (IOException e) {
      return HealthCheck.Result.unhealthy("cannot " + attempt() + ": " + FailureReason.of(e));
    }
  }

  @Override
  public String attempt() {
    return "connect to "
        + Addresses.text(address)
        + JvmProxy.describe("socket://" + Addresses.text(address));
  }
}
