package io.primacy.election.zookeeper;

import java.util.List;
import java.util.Optional;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.Configuration;
import org.apache.zookeeper.client.ZKClientConfig;

/** Reads the JVM's JAAS configuration as ZooKeeper's client will. */
record SaslSetup(ZKClientConfig config) {

  /** Whether the client will log in. */
  boolean hasLogin() {
    return config.isSaslClientEnabled() && !section().orElse(List.of()).isEmpty();
  }

  /**
   * Whether the JVM has a JAAS file only for something else, such as Kafka. The client would report
   * a failed authentication, and then work without one.
   */
  boolean isForOthers() {
    return config.getJaasConfKey() != null
        && config.getProperty(ZKClientConfig.LOGIN_CONTEXT_NAME_KEY) == null
        && section().filter(List::isEmpty).isPresent();
  }

  /** Why no login can succeed, even with the right credentials, and what to do. */
  Optional<String> obstacle() {
    return usesDigest() && ClientVersion.isInFipsMode(config)
        ? Optional.of(
            "The JAAS section "
                + sectionName()
                + " has no Kerberos login, and ZooKeeper's FIPS mode forbids DIGEST-MD5. Set"
                + " primacy.election.zookeeper.client.zookeeper.fips-mode = false, and from ZooKeeper 3.9"
                + " fips-mode=false on the servers.")
        : Optional.empty();
  }

  /** A server in FIPS mode answers as it does to a wrong password, so messages name both. */
  String hintAboutServers() {
    return usesDigest()
        ? " From ZooKeeper 3.9, DIGEST-MD5 also needs fips-mode=false on the servers."
        : "";
  }

  private boolean usesDigest() {
    return hasLogin()
        && section().orElse(List.of()).stream()
            .noneMatch(entry -> entry.getLoginModuleName().matches("(?i).*(krb5|kerberos).*"));
  }

  private String sectionName() {
    return config.getProperty(
        ZKClientConfig.LOGIN_CONTEXT_NAME_KEY, ZKClientConfig.LOGIN_CONTEXT_NAME_KEY_DEFAULT);
  }

  /** The client's login modules; no list at all if the configuration cannot be read. */
  private Optional<List<AppConfigurationEntry>> section() {
    try {
      AppConfigurationEntry[] entries =
          Configuration.getConfiguration().getAppConfigurationEntry(sectionName());
      return Optional.of(entries == null ? List.of() : List.of(entries));
    } catch (SecurityException | IllegalArgumentException e) {
      return Optional.empty(); // The client reports that as a failed login.
    }
  }
}
