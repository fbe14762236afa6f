package io.primacy.election.node.operate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.primacy.election.node.config.CommandConfig;
import io.primacy.election.node.console.CommandException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class StoreUrlTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "jdbc:postgresql://db1,db2/app?ssl=true | postgres | {url=jdbc:postgresql://db1,db2/app?ssl=true}",
        "jdbc:mariadb://db1/app | mysql | {url=jdbc:mariadb://db1/app}",
        "postgres://app:a%40b+c@db1/app | postgres | {password=a@b+c, url=jdbc:postgresql://db1/app, user=app}",
        "zookeeper://zk1:2181,zk2:2181/apps | zookeeper | {connect=zk1:2181,zk2:2181/apps}",
        "kubernetes://shop/?context=prod | kubernetes | {context=prod, namespace=shop}",
        "jdbc:postgresql://db1:5/app?user=a@b&password=x@y+%26&ssl=true | postgres | {password=x@y &, url=jdbc:postgresql://db1:5/app?ssl=true, user=a@b}",
        "jdbc:p6spy:postgresql://[::1]:5/app?password=x | postgres | {password=x, url=jdbc:postgresql://[::1]:5/app}",
        "postgres://app:a?b=c/d@e#@db1/app | postgres | {password=a?b=c/d@e#, url=jdbc:postgresql://db1/app, user=app}",
        "postgres://app:12?x@db1/app | postgres | {password=12?x, url=jdbc:postgresql://db1/app, user=app}",
        "jdbc:mariadb://db1/app?password=50%+&user=u | mysql | {password=50%+, url=jdbc:mariadb://db1/app, user=u}",
        "jdbc:mysql://u:x@db1,u:x@db2/app | mysql | {password=x, url=jdbc:mysql://db1,db2/app, user=u}",
        "jdbc:mysql://address=(host=db1)(user=u)(password=x@y)/app | mysql | {password=x@y, url=jdbc:mysql://address=(host=db1)/app, user=u}",
        "kubernetes:// | kubernetes | {}",
        "raft://a:7801,b:7801 | raft | {connect=a:7801,b:7801}",
        "atomix://n1=a:5679,n2=b:5679 | atomix | {members=n1=a:5679,n2=b:5679}",
        "etcd://?endpoints=http://e1:2379 | etcd | {endpoints=http://e1:2379}"
      })
  void aUrlNamesAStoreAndItsSettings(String text, String provider, String settings) {
    StoreUrl url = StoreUrl.parse(text);
    assertEquals(provider, url.provider());
    assertEquals(settings, new TreeMap<>(url.settings()).toString());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "db1:5432/secret",
        "jdbc:oracle:thin:app/secret@db1",
        "raft://a:1?secret",
        "postgres://app:secret%@db1/app"
      })
  void anInvalidUrlIsRefusedWithoutBeingQuoted(String text) {
    CommandException refused = assertThrows(CommandException.class, () -> StoreUrl.parse(text));
    assertEquals(2, refused.exitCode());
    assertThat(refused.getMessage()).doesNotContain("secret");
  }

  @ParameterizedTest
  @CsvSource({
    "mysql://db1, a=b, a=b",
    "mysql://db1, useSSL=false, sslMode=DISABLED",
    "mysql://db1, useSSL=true&requireSSL=true, useSSL=true&requireSSL=true",
    "mysql://db1, useSSL=true&verifyServerCertificate=false, verifyServerCertificate=false&sslMode=REQUIRED",
    "mysql://db1, ssl-mode=VERIFY_CA, sslMode=VERIFY_CA",
    "'mysql://localhost,db1', a=b, a=b",
    "mysql://localhost, a=b, a=b&sslMode=PREFERRED",
    "mysql://localhost, useSSL=true&requireSSL=true, sslMode=REQUIRED",
    "mysql://localhost, verifyServerCertificate=true, verifyServerCertificate=true",
    "mariadb://localhost, serverSslCert=ca.pem, serverSslCert=ca.pem",
    "mariadb://localhost, useSsl=true, useSsl=true"
  })
  void verificationIsRelaxedOnlyOnRequestOrOnLoopback(String servers, String given, String used) {
    String start = "jdbc:" + servers + "/app?";
    assertThat(StoreUrl.parse(start + given).keys())
        .containsEntry("election.mysql.url", start + used);
  }

  @ParameterizedTest
  @CsvSource({
    "exec-billing-1, billing, default",
    "exec-billing-1, ledger, shop",
    "exec-billing-1, '', shop",
    "exec-billing-1, both,",
    "n2, ledger,"
  })
  void aCronJobDoesNotMakeCommandsAmbiguous(String node, String name, String expected) {
    StoreContents store =
        new StoreContents(
            List.of(
                "default/sessions/" + node,
                "default/elections/billing",
                "default/elections/both",
                "shop/sessions/n1",
                "shop/elections/ledger",
                "shop/elections/both"));
    assertEquals(Optional.ofNullable(expected), CronNamespace.choose(store, List.of(name)));
  }

  @Test
  void adviceRepeatsTheNamespace() {
    StoreOptions options = CommandLine.populateCommand(new StoreOptions(), "-n", "shop");
    assertEquals(
        "by 'primacy run'. See 'primacy explain a -n shop'.",
        options.addNamespaceToSuggestions("by 'primacy run'. See 'primacy explain a'."));
  }

  @Test
  void thePasswordComesFromTheEnvironmentWhereAStoreHasOne() {
    Map<String, String> variables =
        Map.of("PRIMACY_USER", "app", "PRIMACY_PASSWORD", "own", "PGPASSWORD", "pg");
    StoreUrl postgres = StoreUrl.parse("jdbc:postgresql://db1/app");
    assertEquals(
        "own", postgres.withEnvironment(variables).keys().get("election.postgres.password"));
    assertEquals(
        "pg", postgres.withEnvironment(Map.of("PGPASSWORD", "pg")).settings().get("password"));
    assertEquals(
        "app:own",
        StoreUrl.parse("zookeeper://zk1:2181")
            .withEnvironment(variables)
            .keys()
            .get("election.zookeeper.auth"));
    assertEquals(Map.of(), StoreUrl.parse("kubernetes://").withEnvironment(variables).settings());
  }

  @Test
  void anOptionWinsOverTheVariablesAndTwoVariablesAreRefused(@TempDir Path directory)
      throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("store.conf"),
            "primacy.election { provider = raft, raft.connect = \"127.0.0.1:1\" }");
    String url = "zookeeper://127.0.0.1:1";
    Map<String, String> both = Map.of("PRIMACY_URL", url, "PRIMACY_CONFIG", file.toString());

    assertEquals("zookeeper", provider(new StoreOptions(), Map.of("PRIMACY_URL", url)));
    assertEquals("raft", provider(new StoreOptions(), Map.of("PRIMACY_CONFIG", file.toString())));
    assertEquals("raft", provider(new StoreOptions(file), both));
    assertThrows(CommandException.class, () -> provider(new StoreOptions(), both));
    assertThrows(CommandException.class, () -> provider(new StoreOptions(), Map.of()));
  }

  private static String provider(StoreOptions options, Map<String, String> environment) {
    return options.read(environment).store().provider().name();
  }

  @Test
  void theElectionsOfSingleShardsAreNotListed() {
    StoreContents contents =
        new StoreContents(
            List.of(
                "a/elections/flows",
                "a/elections/flows.17",
                "a/plans/flows",
                "a/elections/v1.2",
                "a/sessions/n1",
                "b/elections/x",
                "other"));
    assertEquals(List.of("flows", "v1.2"), contents.obviousElections("a"));
    assertEquals(List.of("a", "b"), contents.namespacesWithElections());
    assertEquals(List.of("a"), contents.namespacesWithNodes());
  }

  @Test
  void aStoreThatCannotListNeedsANamespace() {
    CommandConfig config =
        new StoreOptions().read(Map.of("PRIMACY_URL", "zookeeper://127.0.0.1:1"));
    Duration wait = Duration.ofSeconds(1);
    CommandException refused =
        assertThrows(CommandException.class, new Namespaces(config, wait, Optional.empty())::names);
    assertThat(refused.getMessage()).endsWith("Name one with --namespace.");
    assertEquals(
        List.of("shop"),
        new Namespaces(config.inNamespace("shop"), wait, Optional.empty()).names());
  }

  @ParameterizedTest
  @CsvSource({"5, 5", "5s, 5", "2m, 120", "1h, 3600"})
  void aDurationMayHaveAUnit(String text, int seconds) {
    assertEquals(seconds, new Seconds().convert(text));
  }
}
