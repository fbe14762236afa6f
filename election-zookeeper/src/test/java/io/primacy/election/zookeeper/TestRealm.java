package io.primacy.election.zookeeper;

import static io.primacy.testing.Await.await;

import io.primacy.election.tck.internal.wire.FreePorts;
import io.primacy.testing.Platform;
import io.primacy.testing.Processes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A Kerberos realm with MIT's KDC on the loopback address. */
final class TestRealm implements AutoCloseable {

  static final String HOST = "zk.example.test";

  private final Path home;
  private @Nullable Process kdc;

  TestRealm(Path home, Duration ticketLifetime) throws IOException {
    Platform.require(
        Files.isExecutable(Path.of("/usr/sbin/kadmin.local")),
        "the Debian packages krb5-kdc and krb5-admin-server");
    this.home = home;
    Files.writeString(home.resolve("hosts"), "127.0.0.1 " + HOST + " localhost\n");
    Files.writeString(
        home.resolve("krb5.conf"),
        """
        [libdefaults]
        default_realm = EXAMPLE.TEST
        dns_lookup_kdc = false
        dns_lookup_realm = false
        udp_preference_limit = 1
        [realms]
        EXAMPLE.TEST = {
          kdc = 127.0.0.1:%1$s
          kdc_listen = 127.0.0.1:%1$s
          kdc_tcp_listen = 127.0.0.1:%1$s
          database_name = %2$s/principals
          key_stash_file = %2$s/stash
          max_life = %3$ss
        }
        [logging]
        kdc = STDERR
        """
            .formatted(FreePorts.one(), home, ticketLifetime.toSeconds()));
    run("kdb5_util", "create", "-s", "-P", "not a secret");
    startKdc();
  }

  /** Creates a principal, and returns the options with which a JVM logs in as it. */
  List<String> login(String section, String principal) throws IOException {
    Path own = Files.createTempDirectory(home, section);
    run("kadmin.local", "addprinc", "-randkey", principal);
    run("kadmin.local", "ktadd", "-k", own.resolve("keytab").toString(), principal);
    String jaas =
        """
        %s {
          com.sun.security.auth.module.Krb5LoginModule required
            useKeyTab=true storeKey=true keyTab="%s" principal="%s" isInitiator=%s;
        };
        """
            .formatted(section, own.resolve("keytab"), principal, section.equals("Client"));
    return List.of(
        "-Djava.security.auth.login.config=" + Files.writeString(own.resolve("jaas"), jaas),
        "-Djava.security.krb5.conf=" + home.resolve("krb5.conf"),
        "-Djdk.net.hosts.file=" + home.resolve("hosts"));
  }

  void startKdc() throws IOException {
    Path log = Files.writeString(home.resolve("kdc.log"), "");
    kdc = Processes.start(command("krb5kdc", "-n"), log);
    await("the KDC").until(() -> Files.readString(log), text -> text.contains("commencing"));
  }

  void stopKdc() {
    if (kdc != null) {
      Processes.kill(kdc);
    }
  }

  /** How many tickets for ZooKeeper a principal has received since the KDC started. */
  long tickets(String principal) throws IOException {
    return Files.readAllLines(home.resolve("kdc.log")).stream()
        .filter(line -> line.matches(".*ISSUE.* " + principal + "@\\S+ for zookeeper/.*"))
        .count();
  }

  private void run(String program, String... arguments) throws IOException {
    Processes.run(command(program, arguments), home.resolve("admin.log"));
  }

  private List<String> command(String program, String... arguments) {
    Path config = home.resolve("krb5.conf");
    List<String> command =
        new ArrayList<>(
            List.of(
                "env",
                "LC_ALL=C",
                "KRB5_CONFIG=" + config,
                "KRB5_KDC_PROFILE=" + config,
                "/usr/sbin/" + program));
    command.addAll(List.of(arguments));
    return command;
  }

  @Override
  public void close() {
    stopKdc();
  }
}
