package io.primacy.election.zookeeper;

import io.primacy.election.spi.BackendContext;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import org.apache.zookeeper.client.ZKClientConfig;

/**
 * The configuration of ZooKeeper's client, which a backend derives from its settings when it opens.
 *
 * @param servers the unresolved addresses in the connect string; Curator's ensemble tracker can
 *     give a session different servers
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

  String connectString() {
    return context.settings().get(ZookeeperSettings.CONNECT);
  }

  /**
   * Returns how long to wait for a {@link RoleSurvey}. This is less than the call timeout, so that
   * a call still has time to finish if a server does not respond.
   */
  Duration surveyTimeout() {
    return context.callTimeout().multipliedBy(3).dividedBy(4);
  }
}
