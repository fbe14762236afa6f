package io.primacy.election.zookeeper;

import static io.primacy.election.internal.stores.StoreWarning.unsafe;
import static io.primacy.election.zookeeper.Nodes.committed;
import static io.primacy.election.zookeeper.Nodes.get;
import static io.primacy.election.zookeeper.Nodes.read;
import static io.primacy.election.zookeeper.Nodes.text;
import static io.primacy.election.zookeeper.Nodes.unknown;
import static io.primacy.election.zookeeper.Nodes.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.EndReason;
import io.primacy.election.Leadership;
import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.testing.Certificates;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZKUtil;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.server.auth.DigestAuthenticationProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the permissions of a namespace before and after access to it is restricted. */
@Tag("service")
final class NamespaceAccessTest {

  private static final String[] OPEN = {"acl", "open"};
  private static final String[] CREATOR = {"auth", "primacy:secret", "acl", "creator"};
  private static final String[] OTHER = {"auth", "bob:secret", "acl", "creator"};
  private static final Duration LIMIT = Duration.ofMinutes(2);

  private static final String EXPIRY = "the certificate expires";

  @TempDir Path directory;

  @AutoClose private static final TestEnsemble ensemble = TestEnsemble.of(1);
  private static Operator operator; // With the identities of all nodes.

  private final String namespace = "n" + UUID.randomUUID();
  private final String space = "/primacy/" + namespace;
  private final Map<ZookeeperBackend, String> nodes = new HashMap<>();

  @BeforeAll
  static void connect() throws Exception {
    operator = new Operator(ensemble.connect());
    operator.create("/primacy", ""); // Otherwise, it belongs to the first node that is started.
    operator.zooKeeper().addAuthInfo("digest", Nodes.bytes("primacy:secret"));
    operator.zooKeeper().addAuthInfo("digest", Nodes.bytes("bob:secret"));
  }

  @AfterAll
  static void disconnect() {
    operator.close();
  }

  private ZookeeperBackend open(String node, String... settings) {
    return open(node, false, settings);
  }

  private ZookeeperBackend open(String node, boolean clientOnly, String... settings) {
    BackendContext context =
        Nodes.context(ensemble.connect(), namespace, Nodes.CALL_TIMEOUT, settings);
    ZookeeperBackend backend =
        ZookeeperBackend.open(
            new BackendContext(
                namespace,
                node,
                context.settings(),
                context.callTimeout(),
                context.lease(),
                context.environment(),
                clientOnly));
    nodes.put(backend, node);
    return backend;
  }

  /** Opens a backend and makes the session record of its node, unless that exists. */
  private ZookeeperBackend start(String node, String... settings) throws Exception {
    ZookeeperBackend backend = open(node, settings);
    get(backend.write(new RecordKey("sessions", node), 0, Nodes.bytes("open")));
    return backend;
  }

  private static String[] with(String[] settings, String... more) {
    return Stream.concat(Stream.of(settings), Stream.of(more)).toArray(String[]::new);
  }

  private static String identity(String user) throws Exception {
    return "digest:" + DigestAuthenticationProvider.generateDigest(user);
  }

  private List<String> znodesWithAnyone() throws Exception {
    List<String> found = new ArrayList<>();
    for (String path : ZKUtil.listSubTreeBFS(operator.zooKeeper(), space)) {
      if (aclOf(path).stream().anyMatch(acl -> acl.getId().equals(Ids.ANYONE_ID_UNSAFE))) {
        found.add(path);
      }
    }
    return found;
  }

  private static List<ACL> aclOf(String path) throws Exception {
    return operator.zooKeeper().getACL(path, new Stat());
  }

  /** The warnings without the one about the root, which is open here. */
  private List<String> warnings(ZookeeperBackend backend) throws Exception {
    return aboutNamespace(get(backend.warnings(nodes.get(backend))));
  }

  private static List<String> aboutNamespace(List<String> warnings) {
    return warnings.stream().filter(each -> !each.contains("can change /primacy (")).toList();
  }

  private static String anyoneCanChange(String path) {
    return "Any ZooKeeper client can change "
        + path
        + " (its ACL contains world:anyone), and so appoint any leader. ";
  }

  private static String openToAnyone(String path) {
    return anyoneCanChange(path)
        + "Set the same primacy.election.zookeeper.auth and primacy.election.zookeeper.acl = creator on all nodes,"
        + " and restart them one after another: the last one restricts access.";
  }

  private String wouldExclude(String nodes) {
    return unsafe(anyoneCanChange(space))
        + "Access is not restricted yet, because these nodes would lose it: "
        + nodes
        + ". Restart each with the primacy.election.zookeeper.auth and acl of this node. If they no longer"
        + " exist, "
        + manualFix();
  }

  private String manualFix() {
    return "an administrator must run 'addauth' with the credentials of the nodes in zkCli.sh, then"
        + " 'setAcl -R "
        + space
        + " auth::cdrwa'.";
  }

  @Test
  void openZnodesAreUnsafeUnlessTheSettingAcceptsThem() throws Exception {
    try (var node = start("n1")) {
      assertThat(warnings(node))
          .containsExactly(
              unsafe(openToAnyone(space))
                  + " To accept this, set primacy.election.zookeeper.acl = open.");
    }
  }

  @Test
  void aNodeWithALoginButNoAclDoesNotStart() {
    assertThat(assertThrows(BackendException.class, () -> open("n1", "auth", "a:b").close()))
        .hasMessageContainingAll("acl = creator", "acl = open");
  }

  @Test
  void aCommandWithoutAclGivesNewZnodesThatOfTheNamespace() throws Exception {
    try (var node = start("n1", with(CREATOR, "writers", identity("bob:secret")));
        var command = open("desk", true, "auth", "bob:secret")) {
      long version = committed(write(command, "ledger", 0, "paused"));
      String record = space + "/elections/ledger";
      String mark = operator.zooKeeper().getChildren(record, false).getFirst();
      operator.zooKeeper().delete(record + "/" + mark, -1);
      version = committed(write(command, "ledger", version, "with a new mark"));

      for (String znode : ZKUtil.listSubTreeBFS(operator.zooKeeper(), space)) {
        assertThat(aclOf(znode)).as(znode).isEqualTo(aclOf(space));
      }
      committed(write(node, "ledger", version, "claimed"));
    }
  }

  @Test
  void aCommandWithoutAclLocksNobodyOutOfAnOpenOrNewNamespace() throws Exception {
    try (var command = open("desk", true, "auth", "bob:secret");
        var node = open("n1")) {
      for (String election : List.of("first", "second")) {
        committed(write(node, election, committed(write(command, election, 0, "one")), "two"));
      }
    }
  }

  @Test
  void aCommandDoesNotCopyAnAclThatItSeesOnlyInPart() throws Exception {
    List<ACL> acl = new ArrayList<>(Ids.CREATOR_ALL_ACL);
    acl.add(new ACL(Perms.ALL & ~Perms.ADMIN, Ids.ANYONE_ID_UNSAFE));
    operator.create(space, "", acl);
    try (var command = open("desk", true)) {
      assertThat(unknown(write(command, "ledger", 0, "one")).getMessage())
          .contains("permission admin", "primacy.election.zookeeper.acl");
      assertThat(operator.zooKeeper().getChildren(space, false)).isEmpty();
    }
  }

  @Test
  void znodesThatEveryClientCanChangeCauseOneWarning() throws Exception {
    try (var backend = open("n1", OPEN)) {
      assertEquals(List.of(), warnings(backend), "no znodes exist");
      committed(write(backend, "ledger", 0, "one"));
      assertEquals(List.of(openToAnyone(space)), warnings(backend));

      String record = space + "/elections/ledger";
      List<ACL> readable = new ArrayList<>(Ids.CREATOR_ALL_ACL);
      readable.add(new ACL(Perms.READ, Ids.ANYONE_ID_UNSAFE));
      operator.allow(space, readable);
      assertEquals(List.of(), warnings(backend), "every client may read");
      for (int permission : new int[] {Perms.WRITE, Perms.CREATE, Perms.DELETE, Perms.ADMIN}) {
        List<ACL> acl = new ArrayList<>(readable);
        acl.add(new ACL(permission, Ids.ANYONE_ID_UNSAFE));
        operator.zooKeeper().setACL(record, acl, -1);
        assertEquals(List.of(openToAnyone(record)), warnings(backend));
      }
    }
  }

  @Test
  void aRootThatEveryClientCanChangeCausesOneWarning() throws Exception {
    try (var open = start("n1", OPEN)) {
      assertEquals(List.of(openToAnyone(space)), get(open.warnings("n1")));
    }
    try (var node = start("n1", CREATOR)) {
      assertEquals(
          List.of(
              "Unsafe: Any ZooKeeper client can change /primacy (its ACL contains world:anyone), and"
                  + " so take the name of a new namespace. Run 'addauth' with the credentials of"
                  + " the nodes in zkCli.sh, then 'setAcl /primacy auth::cdrwa'."),
          get(node.warnings("n1")));
    }
  }

  @Test
  void theLastRestartedNodeRestrictsExistingZnodes() throws Exception {
    try (var stranger = open("stranger")) {
      long version;
      try (var n1 = start("n1", OPEN);
          var n2 = start("n2", OPEN)) {
        version = committed(write(n1, "ledger", 0, "one"));
        version = committed(write(n2, "ledger", version, "two"));
      }
      try (var n1 = start("n1", CREATOR)) {
        assertEquals(List.of(wouldExclude("n2")), warnings(n1));
        version = committed(write(stranger, "ledger", version, "as n2 before its restart"));
        try (var n2 = start("n2", CREATOR)) {
          assertEquals(List.of(), warnings(n2));
          assertEquals(List.of(), warnings(n1));
          assertEquals(List.of(), znodesWithAnyone());
          version = committed(write(n1, "ledger", version, "three"));
          version = committed(write(n2, "ledger", version, "four"));
          unknown(write(stranger, "ledger", version, "forged"));
          assertThrows(ExecutionException.class, () -> read(stranger, "ledger"));
          assertEquals("four", text(read(n1, "ledger").orElseThrow()));
        }
      }
    }
  }

  /* A server accepts any password for a digest, so a mistyped one is another identity. */
  @Test
  void aNodeWithOtherCredentialsExcludesNoNode() throws Exception {
    try (var n1 = start("n1", OPEN)) {
      committed(write(n1, "ledger", 0, "one"));
    }
    try (var n2 = start("n2", OPEN)) {
      read(n2, "ledger");
    }
    try (var n1 = start("n1", CREATOR);
        var n2 = start("n2", OTHER)) {
      assertEquals(List.of(wouldExclude("n2")), warnings(n1));
      assertEquals(List.of(wouldExclude("n1")), warnings(n2));
      assertEquals(List.of(wouldExclude("n2")), warnings(n1));
    }
    try (var n1 = start("n1", with(CREATOR, "writers", identity("bob:secret")));
        var n2 = start("n2", with(OTHER, "writers", identity("primacy:secret")))) {
      assertEquals(List.of(), warnings(n1));
      assertEquals(List.of(), znodesWithAnyone());
      long version = read(n2, "ledger").orElseThrow().version();
      version = committed(write(n2, "ledger", version, "two"));
      committed(write(n1, "ledger", version, "three"));
      version = committed(write(n1, "later", 0, "one"));
      committed(write(n2, "later", version, "two"));
    }
  }

  @Test
  void aReaderReadsExistingAndNewRecordsAndWritesNone() throws Exception {
    try (var before = start("n1", CREATOR)) {
      committed(write(before, "ledger", 0, "one"));
    }
    try (var node = start("n1", with(CREATOR, "readers", identity("monitor:hidden")));
        var reader = open("reader", true, "auth", "monitor:hidden")) {
      assertEquals(List.of(), warnings(node));
      committed(write(node, "later", 0, "two"));
      for (String election : List.of("ledger", "later")) {
        long version = read(reader, election).orElseThrow().version();
        unknown(write(reader, election, version, "forged"));
      }
      unknown(write(reader, "third", 0, "forged"));
      assertEquals("two", text(read(reader, "later").orElseThrow()));
      assertEquals(List.of(), warnings(reader));
    }
  }

  @Test
  void nodesWithDifferentSettingsDoNotUndoEachOthersChanges() throws Exception {
    String[] one = with(CREATOR, "readers", identity("monitor:hidden"));
    String[] two = with(CREATOR, "readers", "world:anyone");
    try (var node = start("n1", OPEN)) {
      committed(write(node, "ledger", 0, "one"));
    }
    for (String[] settings : List.of(one, two)) {
      try (var node = start("n1", settings)) {
        assertEquals(List.of(), warnings(node));
      }
    }
    String record = space + "/elections/ledger";
    List<ACL> acl = aclOf(record);
    assertEquals(3, acl.size(), acl.toString());
    int changes = operator.zooKeeper().exists(record, false).getAversion();
    for (String[] settings : List.of(one, two, CREATOR, OPEN)) {
      try (var node = start("n1", settings)) {
        assertEquals(List.of(), warnings(node));
      }
    }
    assertEquals(changes, operator.zooKeeper().exists(record, false).getAversion());
  }

  @Test
  void aCommandRestrictsNoAccess() throws Exception {
    try (var node = start("n1", OPEN);
        var command = open("n1", true, CREATOR)) {
      committed(write(node, "ledger", 0, "one"));
      assertEquals(List.of(unsafe(openToAnyone(space))), warnings(command));
      assertThat(znodesWithAnyone()).contains(space + "/elections/ledger");
    }
  }

  @Test
  void aFailedRestrictionIsReportedWithItsSolution() throws Exception {
    try (var node = start("n1", OPEN)) {
      committed(write(node, "ledger", 0, "one"));
    }
    try (var nameless = open("n1", "acl", "creator")) {
      assertEquals(
          "Request 'restrict access to "
              + space
              + "/sessions/n1' failed: the server knows no credentials of this client to restrict"
              + " access to (InvalidACL). Set primacy.election.zookeeper.auth, correct"
              + " primacy.election.zookeeper.writers and readers, or set primacy.election.zookeeper.acl = open.",
          failure(nameless));
      long version = read(nameless, "ledger").orElseThrow().version();
      committed(write(nameless, "ledger", version, "two"));
    }
    List<ACL> withoutAdmin = new ArrayList<>(Ids.CREATOR_ALL_ACL);
    withoutAdmin.add(new ACL(Perms.ALL & ~Perms.ADMIN, Ids.ANYONE_ID_UNSAFE));
    operator.zooKeeper().setACL(space, withoutAdmin, -1);
    try (var node = open("n1", "auth", "carol:secret", "acl", "creator")) {
      assertEquals(
          "Request 'restrict access to "
              + space
              + "' failed: permission denied (NoAuth). Allow this client to read, write and create"
              + " below /primacy, or set primacy.election.zookeeper.auth. Otherwise, "
              + manualFix(),
          failure(node));
    }
  }

  /* It sees "primacy:x" as its own identity. */
  @Test
  void aNodeThatSeesOnlyPartOfADigestKeepsAccess() throws Exception {
    try (var node = start("n1", CREATOR)) {
      long version = committed(write(node, "ledger", 0, "one"));
      operator.zooKeeper().setACL(space + "/elections/ledger", Ids.OPEN_ACL_UNSAFE, -1);
      List<ACL> withoutAdmin = new ArrayList<>(aclOf(space + "/sessions/n1"));
      withoutAdmin.set(0, new ACL(Perms.ALL & ~Perms.ADMIN, withoutAdmin.get(0).getId()));
      operator.zooKeeper().setACL(space + "/sessions/n1", withoutAdmin, -1);
      assertEquals(List.of(), warnings(node));
      assertEquals(List.of(), znodesWithAnyone());
      committed(write(node, "ledger", version, "two"));
    }
  }

  @Test
  void aNodeThatTookAFreeNameRestrictsAccess() throws Exception {
    try (var before = start("payments-1", OPEN);
        var node = open("payments", CREATOR)) { // Only the application has a configured name.
      committed(write(before, "ledger", 0, "one"));
      assertEquals(List.of(), aboutNamespace(get(node.warnings("payments-1"))));
      assertEquals(List.of(), znodesWithAnyone());
    }
  }

  @Test
  void tooManyZnodesAreReported() throws Exception {
    try (var node = start("n1", CREATOR)) {
      committed(write(node, "ledger", 0, "one"));
      for (int from = 0; from < NamespaceAccess.MAX_ZNODES; from += 1_000) {
        operator
            .zooKeeper()
            .multi(
                IntStream.range(from, from + 1_000)
                    .mapToObj(i -> space + "/elections/e" + i)
                    .map(path -> Op.create(path, null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT))
                    .toList());
      }
      String tooMany =
          "More than 8000 znodes are below "
              + space
              + ", so their ACLs are not checked. To restrict access, "
              + manualFix();
      assertEquals(List.of(tooMany), warnings(node));
      assertEquals(List.of(tooMany, EXPIRY), warningsWithCertificate(node));
    }
  }

  @Test
  void aFailedCheckHidesNoExpiringCertificate() throws Exception {
    try (var node = start("n1", OPEN)) {
      committed(write(node, "ledger", 0, "one"));
    }
    try (var nameless = open("n1", "acl", "creator")) {
      assertEquals(List.of(failure(nameless), EXPIRY), warningsWithCertificate(nameless));
    }
  }

  /** The warnings of a node whose certificate expires soon. */
  private List<String> warningsWithCertificate(ZookeeperBackend backend) throws Exception {
    Path keys = new Certificates(directory).selfSigned("short", "CN=x", "-validity", "20");
    BackendContext context =
        Nodes.context(
            ensemble.connect(),
            namespace,
            LIMIT,
            "acl",
            "creator",
            "tls",
            "true",
            "tls-keystore",
            keys.toString(),
            "tls-keystore-password",
            Certificates.PASSWORD);
    CompletableFuture<List<String>> warnings = new CompletableFuture<>();
    new NamespaceAccess(
            backend.connection(),
            Nodes.errors(Nodes.connectionLog()),
            new Layout("/primacy", namespace),
            new ClientCertificate(ZookeeperSettings.clientConfig(context)),
            context)
        .check(space + "/sessions/n1", warnings);
    return get(warnings).stream()
        .map(text -> text.startsWith("The certificate in " + keys) ? EXPIRY : text)
        .toList();
  }

  private String failure(ZookeeperBackend backend) {
    return assertThrows(ExecutionException.class, () -> warnings(backend)).getCause().getMessage();
  }

  @Test
  void leadershipContinuesDuringARollingRestartWithCredentials() throws Exception {
    try (Elections n1 = elections("n1", OPEN)) {
      campaign(n1);
      Leadership first = n1.election("ledger").awaitLeadership(LIMIT);
      try (Elections n2 = elections("n2", OPEN)) {
        campaign(n2);
      }
      try (Elections n2 = elections("n2", CREATOR)) {
        campaign(n2);
        assertEquals(List.of(wouldExclude("n1")), get(n2.operations().storeWarnings()));
        assertTrue(first.isHeld());
        get(n1.closeAsync());
        Leadership second = n2.election("ledger").awaitLeadership(LIMIT);
        try (Elections again = elections("n1", CREATOR)) {
          campaign(again);
          assertEquals(List.of(), aboutNamespace(get(again.operations().storeWarnings())));
          assertEquals(List.of(), znodesWithAnyone());
          assertTrue(second.isHeld());
          get(n2.closeAsync());
          again.election("ledger").awaitLeadership(LIMIT);
        }
      }
    }
  }

  private Elections elections(String node, String... settings) {
    var config =
        ElectionsConfig.builder()
            .node(node)
            .namespace(namespace)
            .provider("zookeeper")
            .set("election.zookeeper.connect", ensemble.connect())
            .lease(LIMIT);
    for (int i = 0; i < settings.length; i += 2) {
      config.set("election.zookeeper." + settings[i], settings[i + 1]);
    }
    return Elections.open(config.build());
  }

  private static void campaign(Elections elections) throws Exception {
    get(elections.election("ledger").campaign(Candidacy.plain(), new Quiet()));
  }

  private static final class Quiet implements Contender {
    @Override
    public void granted(Leadership leadership) {}

    @Override
    public void revoked(Leadership leadership, EndReason reason) {}
  }
}
