package io.primacy.election.zookeeper;

import io.primacy.election.spi.BackendContext;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import org.apache.zookeeper.client.ZKClientConfig;

/**
 * What a backend derives from its settings, once.
 *
 * @param servers the configured ones, unresolved; the ensemble tracker can give a session others
 */
record ClientSetup(
    BackendContext context,
    List<InetSocketAddress> servers,
    ZKClientConfig config,
    SaslSetup sasl,
    ClientCertificate certificate) {

  static ClientSetup of(BackendContext context) {
    ZKClientConfig config = ZookeeperSettings.clientConfig(context);
    return new ClientSetup(
        context,
        ZookeeperSettings.addresses(context.settings().get(ZookeeperSettings.CONNECT)),
        config,
        new SaslSetup(config),
        new ClientCertificate(config));
  }

  String connect() {
    return context.settings().get(ZookeeperSettings.CONNECT);
  }

  /** How long a call waits for {@code srvr}, so that it has time left if an address is silent. */
  Duration surveyTimeout() {
    return context.callTimeout().multipliedBy(3).dividedBy(4);
  }
}
