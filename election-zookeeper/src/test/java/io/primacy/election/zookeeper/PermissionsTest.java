package io.primacy.election.zookeeper;

import static io.primacy.election.zookeeper.Nodes.committed;
import static io.primacy.election.zookeeper.Nodes.conflicting;
import static io.primacy.election.zookeeper.Nodes.read;
import static io.primacy.election.zookeeper.Nodes.text;
import static io.primacy.election.zookeeper.Nodes.unknown;
import static io.primacy.election.zookeeper.Nodes.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.Collections;
import java.util.concurrent.ExecutionException;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.server.auth.DigestAuthenticationProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("service")
final class PermissionsTest {

  @AutoClose private static final TestEnsemble ensemble = TestEnsemble.of(1);
  private static Operator operator;

  @BeforeAll
  static void connect() throws Exception {
    operator = new Operator(ensemble.connect());
    operator.create("/locked", "", Ids.READ_ACL_UNSAFE);
    operator.create("/shared", "");
    Id alice = new Id("digest", DigestAuthenticationProvider.generateDigest("alice:secret"));
    operator.create("/shared/ours", "", Collections.singletonList(new ACL(Perms.ALL, alice)));
  }

  @AfterAll
  static void disconnect() {
    operator.close();
  }

  @Test
  void aRootWithoutPermissionToCreateItIsReportedAndLoggedOnce() throws Exception {
    String sentence =
        "Request 'create /primacy' failed: permission denied (NoAuth). Allow this client to read,"
            + " write and create below /primacy, or set primacy.election.zookeeper.auth.";
    try (var logged = Nodes.captureWarnings();
        var backend = Nodes.open(ensemble.connect() + "/locked")) {
      assertEquals(sentence, unknown(write(backend, "ledger", 0, "one")).getMessage());
      assertEquals(sentence, unknown(write(backend, "other", 0, "one")).getMessage());
      assertEquals(1, logged.messages().stream().filter(sentence::equals).count());
    }
  }

  @Test
  void aRootWithoutParentIsNotCreated() throws Exception {
    try (var backend = Nodes.open(ensemble.connect(), "root", "/nowhere/primacy")) {
      assertEquals(
          "Request 'create /nowhere/primacy' failed: its parent does not exist. Create the parent of"
              + " primacy.election.zookeeper.root, or the path at the end of primacy.election.zookeeper.connect.",
          unknown(write(backend, "ledger", 0, "one")).getMessage());
    }
    assertEquals(null, operator.zooKeeper().exists("/nowhere", false));
  }

  @Test
  void aMissingChrootIsNotCreated() throws Exception {
    try (var backend = Nodes.open(ensemble.connect() + "/nowhere")) {
      String cause = unknown(write(backend, "ledger", 0, "one")).getMessage();
      assertEquals(
          "Request 'create /primacy' failed: its parent does not exist.",
          cause.substring(0, cause.indexOf(". ") + 1));
    }
    assertEquals(null, operator.zooKeeper().exists("/nowhere", false));
  }

  @Test
  void permissionBelowTheRootIsSufficient() throws Exception {
    String[] alice = {"root", "/shared/ours", "auth", "alice:secret", "acl", "creator"};
    try (var backend = Nodes.open(ensemble.connect(), alice);
        var stranger = Nodes.open(ensemble.connect(), "root", "/shared/ours")) {
      long version = committed(write(backend, "ledger", 0, "one"));
      committed(write(backend, "ledger", version, "two"));
      assertEquals("two", text(read(backend, "ledger").orElseThrow()));

      String path = "/shared/ours/test/elections/ledger";
      String refused =
          "' failed: permission denied (NoAuth). Allow this client to read, write and create below"
              + " /shared/ours, or set primacy.election.zookeeper.auth.";
      var failure = assertThrows(ExecutionException.class, () -> read(stranger, "ledger"));
      assertEquals("Request 'read " + path + refused, failure.getCause().getMessage());
      assertEquals(
          "Request 'create " + path + refused,
          unknown(write(stranger, "ledger", 0, "mine")).getMessage());
    }
  }

  @Test
  void aClientWithReadPermissionCanReadButNotWrite() throws Exception {
    try (var backend = Nodes.open(ensemble.connect(), "root", "/readable")) {
      long version = committed(write(backend, "ledger", 0, "one"));
      String path = "/readable/test/elections/ledger";
      operator.zooKeeper().setACL(path, Ids.READ_ACL_UNSAFE, -1);
      assertEquals("one", text(read(backend, "ledger").orElseThrow()));
      assertEquals(
          "Request 'write "
              + path
              + "' failed: permission denied (NoAuth). Allow this client to read, write and create"
              + " below /readable, or set primacy.election.zookeeper.auth.",
          unknown(write(backend, "ledger", version, "two")).getMessage());
      assertEquals("one", text(read(backend, "ledger").orElseThrow()));
    }
  }

  /* "doctor" tests the permission in this way. */
  @Test
  void aWriteThatExpectsALaterVersionIsRefusedWithoutPermission() throws Exception {
    try (var backend = Nodes.open(ensemble.connect(), "root", "/tested")) {
      long version = committed(write(backend, "ledger", 0, "one"));
      assertEquals(
          version,
          conflicting(write(backend, "ledger", Long.MAX_VALUE, "two")).orElseThrow().version());
      operator.zooKeeper().setACL("/tested/test/elections/ledger", Ids.READ_ACL_UNSAFE, -1);
      String refused = unknown(write(backend, "ledger", Long.MAX_VALUE, "two")).getMessage();
      assertThat(refused).contains("permission denied (NoAuth)");
      assertEquals("one", text(read(backend, "ledger").orElseThrow()));
    }
  }

  @Test
  void creatorAccessRequiresCredentials() throws Exception {
    try (var backend = Nodes.open(ensemble.connect(), "root", "/own", "acl", "creator")) {
      assertEquals(
          "Request 'create /own/test/elections/ledger' failed: the server knows no credentials of"
              + " this client to restrict access to (InvalidACL). Set primacy.election.zookeeper.auth,"
              + " correct primacy.election.zookeeper.writers and readers, or set primacy.election.zookeeper.acl ="
              + " open.",
          unknown(write(backend, "ledger", 0, "one")).getMessage());
    }
  }

  @Test
  void aChrootCanBeTheRoot() throws Exception {
    operator.create("/chroot", "");
    try (var backend = Nodes.open(ensemble.connect() + "/chroot", "root", "/")) {
      committed(write(backend, "ledger", 0, "one"));
    }
    assertEquals(
        "one", operator.get("/chroot/test/elections/ledger").lines().skip(1).findFirst().get());
  }
}
