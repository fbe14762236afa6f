package io.primacy.election.zookeeper;

import io.primacy.testing.Processes;
import java.util.Map;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.AppConfigurationEntry.LoginModuleControlFlag;
import javax.security.auth.login.Configuration;
import org.apache.zookeeper.server.auth.DigestLoginModule;
import org.apache.zookeeper.server.quorum.QuorumPeerMain;
import org.jspecify.annotations.Nullable;

/** The main class of a ZooKeeper server that exits with the process that started it. */
final class ServerProcess {

  private ServerProcess() {}

  public static void main(String[] args) {
    Processes.haltWithParent(0);
    if (System.getProperty("java.security.auth.login.config") == null) {
      Configuration.setConfiguration(new Users());
    }
    QuorumPeerMain.main(args);
  }

  /** The user of SASL, if the configuration of the server has a provider for it. */
  private static final class Users extends Configuration {

    @Override
    public AppConfigurationEntry @Nullable [] getAppConfigurationEntry(String section) {
      if (!section.equals("Server") || System.getProperty("zookeeper.authProvider.sasl") == null) {
        return null;
      }
      return new AppConfigurationEntry[] {
        new AppConfigurationEntry(
            DigestLoginModule.class.getName(),
            LoginModuleControlFlag.REQUIRED,
            Map.of("user_primacy", "secret"))
      };
    }
  }
}
