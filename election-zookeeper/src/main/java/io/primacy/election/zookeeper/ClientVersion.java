package io.primacy.election.zookeeper;

import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.netty.resolver.DefaultAddressResolverGroup;
import io.primacy.election.internal.stores.Library;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.common.NettyUtils;
import org.apache.zookeeper.common.X509Util;

/**
 * Adapts to the version of ZooKeeper's client library, from 3.5 on. An application can put a
 * different version on the class path than the one that Primacy was built with.
 */
final class ClientVersion {

  static final boolean HAS_PERSISTENT_WATCHES = hasMethod(ZooKeeper.class, "addWatch");
  static final boolean SUPPORTS_BATCHED_READS = hasMethod(Op.class, "getData");
  private static final boolean EVENTS_HAVE_ZXID = hasMethod(WatchedEvent.class, "getZxid");

  private ClientVersion() {}

  private static boolean hasMethod(Class<?> type, String name) {
    return Stream.of(type.getMethods()).anyMatch(method -> method.getName().equals(name));
  }

  /** Throws if Curator or ZooKeeper's client is missing or too old. */
  static void requireSupported() {
    Library curator =
        new Library(
            "Curator", "org.apache.curator:curator-framework", "5.2 or later", ClientVersion.class);
    // Curator is checked first, because an old ZooKeeper client usually comes from an old Curator.
    curator.require(() -> CuratorFrameworkFactory.builder().ensembleTracker(false));
    new Library("ZooKeeper", "org.apache.zookeeper:zookeeper", "3.6 or later", ClientVersion.class)
        .require(() -> ZKClientConfig.class);
    curator.require(() -> CuratorFrameworkFactory.builder().zkClientConfig(new ZKClientConfig()));
  }

  /**
   * Throws if the client is configured to use Netty, but Netty's classes are missing. The client
   * swallows such linkage errors, so it would seem as if the servers did not respond.
   */
  static void requireTransport(ZKClientConfig config) {
    if (config.getProperty(ZKClientConfig.ZOOKEEPER_CLIENT_CNXN_SOCKET, "").endsWith("Netty")) {
      new Library(
              "Netty",
              "io.netty:netty-handler",
              "4.2 and netty-transport-native-epoll",
              ClientVersion.class)
          .require(() ->
              List.of(
                  SslHandler.class,
                  DefaultAddressResolverGroup.class,
                  NettyUtils.nioOrEpollSocketChannel()));
    }
  }

  /**
   * Returns whether Netty checks a server's host name although the client is configured not to.
   * Netty 4.2 does so by default, and ZooKeeper does not switch that off.
   */
  static boolean ignoresDisabledHostnameCheck(ZKClientConfig config) throws SSLException {
    return !config.getBoolean("zookeeper.ssl.hostnameVerification", /* defaultValue= */ true)
        && SslContextBuilder.forClient()
                .sslProvider(SslProvider.JDK)
                .build()
                .newEngine(UnpooledByteBufAllocator.DEFAULT)
                .getSSLParameters()
                .getEndpointIdentificationAlgorithm()
            != null;
  }

  /**
   * Returns the zxid (transaction id) of the change that caused the event. The result is negative
   * unless both the client and the server are 3.9 or later.
   */
  static long zxid(WatchedEvent event) {
    return EVENTS_HAVE_ZXID ? event.getZxid() : -1;
  }

  /** Makes the client connect again, and so log in again. Before 3.9, that takes a new session. */
  static void reconnect(ZooKeeper client) throws IOException {
    try {
      client.getTestable().closeSocket();
    } catch (NoSuchMethodError olderClient) {
      client.getTestable().injectSessionExpiration();
    }
  }

  static boolean isInFipsMode(ZKClientConfig config) {
    try {
      return X509Util.getFipsMode(config);
    } catch (IncompatibleClassChangeError olderClient) {
      return false; // An older client lacks this method, and allows DIGEST-MD5.
    }
  }
}
