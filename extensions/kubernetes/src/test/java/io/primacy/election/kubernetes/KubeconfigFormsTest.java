package io.primacy.election.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.primacy.election.kubernetes.internal.Json;
import io.primacy.election.kubernetes.internal.client.ForwardProxy;
import io.primacy.election.kubernetes.internal.config.Access;
import io.primacy.election.kubernetes.internal.config.KubeYaml;
import io.primacy.election.kubernetes.internal.config.KubernetesTls;
import io.primacy.election.kubernetes.internal.config.Route;
import io.primacy.election.kubernetes.internal.leases.LeaseObject;
import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.kubernetes.KubernetesProcesses;
import io.primacy.kubernetes.KubernetesServer;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import javax.net.ServerSocketFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/**
 * Valid forms of a kubeconfig. With each of them, the real {@code kubectl} and the store must read
 * the same record from a real API server. Each namespace has a record that contains its name.
 */
@Tag("service")
@EnabledIf(
    value = "io.primacy.kubernetes.KubernetesServer#isInstalled",
    disabledReason = KubernetesServer.MISSING)
final class KubeconfigFormsTest {

  private static final String FILE =
      """
      apiVersion: v1
      kind: Config
      current-context: test
      clusters:
      - name: c
        cluster: {server: "https://$SERVER", certificate-authority: ca.crt}
      users:
      - name: u
        user: {token: $TOKEN}
      contexts:
      - name: test
        context: {cluster: c, user: u, namespace: shop}
      """;

  private static final String EXEC =
      "apiVersion: client.authentication.k8s.io/v1, interactiveMode: Never";

  @TempDir static Path directory;
  private static KubernetesProcesses processes;
  private static KubernetesServer server;
  private static ForwardProxy proxy;
  private static ForwardProxy tlsProxy;
  private static String token;

  @BeforeAll
  static void start() throws Exception {
    processes = new KubernetesProcesses(directory);
    server = processes.server();
    token = Files.readString(directory.resolve("tokens.csv")).split(",", 2)[0];
    server.shell(
        """
        new='openssl req -x509 -days 2 -nodes -CA ca.crt -CAkey tls.key -addext basicConstraints=CA:FALSE'
        admin='-subj /CN=ann/O=system:masters'
        openssl ecparam -name prime256v1 -genkey -out ec.key
        openssl genrsa -traditional -out rsa.key 2048
        openssl genpkey -algorithm ed25519 -out ed.key
        for key in ec rsa ed; do $new $admin -key $key.key -out $key.crt; done
        $new -subj /CN=api -key ec.key -out api.crt -addext subjectAltName=DNS:api.example
        cat ec.crt ec.key >both.pem
        cat rsa.key rsa.crt >key-first.pem
        cat ec.crt rsa.crt ca.crt >chain.pem
        { echo '# Our CAs'; cat ec.key; sed 2d ec.crt; cat ca.crt; echo 'The end'; } >bundle.pem
        sed 's/$/\\r/' ca.crt >windows.crt
        cut -d, -f1 tokens.csv >admin.token
        mkdir bin
        cat >bin/login <<'END'
        #!/bin/sh
        cd "$(dirname "$0")/.."
        echo "$KUBERNETES_EXEC_INFO" >info.json
        version=$(sed 's/.*"apiVersion":"\\([^"]*\\)".*/\\1/' info.json)
        pem() { awk '{printf "%s\\\\n", $0}' "$1"; }
        status="\\"token\\": \\"$(cat admin.token)\\"$MORE"
        [ "$1" != certificate ] ||
          status="\\"clientCertificateData\\": \\"$(pem ec.crt)\\", \\"clientKeyData\\": \\"$(pem ec.key)\\""
        printf '{"apiVersion": "%s", "kind": "ExecCredential", "status": {%s}}' "$version" "$status"
        END
        chmod +x bin/login
        """);
    processes.start(
        "--client-ca-file=" + directory.resolve("ca.crt"),
        "--tls-sni-cert-key=" + directory.resolve("api.crt") + "," + directory.resolve("ec.key"));
    server.require("POST", "/api/v1/namespaces", "{\"metadata\": {\"name\": \"shop\"}}");
    for (String namespace : List.of("default", "shop")) {
      byte[] lease =
          LeaseObject.createBody(
              "default", "default/" + Stores.LEDGER, namespace.getBytes(UTF_8), 0, 1);
      String leases = "/apis/coordination.k8s.io/v1/namespaces/" + namespace + "/leases";
      server.require("POST", leases, new String(lease, UTF_8));
    }
  }

  /* Stores with the same proxy share an HTTP client, which could reuse an earlier test's tunnel. */
  @BeforeEach
  void startProxies() throws Exception {
    proxy = new ForwardProxy(ServerSocketFactory.getDefault(), server.port());
    KubernetesTls own = new KubernetesTls("", content("ca.crt"), content("tls.key"));
    tlsProxy = new ForwardProxy(own.context().getServerSocketFactory(), server.port());
  }

  @AfterEach
  void stopProxies() throws IOException {
    proxy.close();
    tlsProxy.close();
  }

  @AfterAll
  static void stop() throws IOException {
    processes.close();
  }

  private static String content(String file) throws IOException {
    return Files.readString(directory.resolve(file));
  }

  private static String data(String file) throws IOException {
    return Base64.getEncoder().encodeToString(content(file).getBytes(UTF_8));
  }

  private static String filled(String text) throws IOException {
    return text.replace("$SERVER", "127.0.0.1:" + server.port())
        .replace("$PORT", Integer.toString(server.port()))
        .replace("$TOKEN", token)
        .replace("$EXEC", EXEC)
        .replace("$PROXY", proxy.address())
        .replace("$TLS_PROXY", tlsProxy.address())
        .replace("$DIRECTORY", directory.toString())
        .replace("$CA", data("ca.crt"))
        .replace("$BOTH", data("both.pem"));
  }

  private static Path write(String text) throws IOException {
    return Files.writeString(directory.resolve("form"), filled(text));
  }

  /* From another directory, so that relative paths must begin at the file. */
  private static String kubectl() throws Exception {
    String record =
        server.shell(
            "cd bin; kubectl --kubeconfig ../form get lease "
                + Stores.NAME
                + " -o 'jsonpath={.metadata.annotations.primacy\\.io/record}'");
    return new String(Base64.getDecoder().decode(record), UTF_8);
  }

  private static String primacy() {
    try (ElectionBackend store = Stores.open(directory.resolve("form"), Stores.PATIENCE)) {
      return Stores.text(Stores.read(store));
    }
  }

  private static void assertBothRead(String namespace) throws Exception {
    assertEquals(namespace, kubectl(), "kubectl");
    assertEquals(namespace, primacy());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "token: $TOKEN",
        "tokenFile: admin.token",
        "tokenFile: '$DIRECTORY/admin.token', token: outdated",
        "tokenFile: missing, token: $TOKEN",
        "token: $TOKEN, tokenFile: null, client-certificate: ~, client-key-data: , exec: null",
        "token: $TOKEN, username: '', password: '', as: '', as-groups: [], as-user-extra: {}",
        "token: $TOKEN, auth-provider: null, as-uid: null, client-key: missing",
        "token: null, client-certificate: ec.crt, client-key: ec.key",
        "client-certificate: rsa.crt, client-key: rsa.key",
        "client-certificate: ed.crt, client-key: ed.key",
        "client-certificate: both.pem, client-key: both.pem",
        "client-certificate: key-first.pem, client-key: key-first.pem",
        "client-certificate: chain.pem, client-key: ec.key",
        "client-certificate-data: $BOTH, client-key-data: $BOTH",
        "client-certificate: ec.crt, client-key: ec.key, exec: {$EXEC, command: 'false'}",
        "client-certificate: ec.crt, client-key: ec.key, username: ann, password: secret",
        "token: $TOKEN, as: bob, as-uid: '7', as-groups: ['system:masters'], as-user-extra: {a/b: [c]}",
        "token: $TOKEN, exec: {$EXEC, command: 'false'}",
        "exec: {$EXEC, command: ./bin/login}",
        "exec: {$EXEC, command: bin/login, args: null, env: null}",
        "exec: {$EXEC, command: sh, args: ['$DIRECTORY/bin/login']}",
        "exec: {$EXEC, command: bin/login, args: [certificate]}",
        "exec: {apiVersion: client.authentication.k8s.io/v1beta1, command: bin/login}",
        "exec: {$EXEC, command: bin/login, env: [{name: MORE, value: ', \"expirationTimestamp\": null'}]}",
        "exec: {$EXEC, command: bin/login, env: [{name: MORE, value: ', \"expirationTimestamp\": \"2001-01-01T00:00:00+01:00\"'}]}",
        "exec: {$EXEC, command: bin/login, env: [{name: MORE, value: null}]}"
      })
  void eachFormOfUserWorksAsWithKubectl(String user) throws Exception {
    write(FILE.replace("token: $TOKEN", user));

    assertBothRead("shop");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          shop    | authority: ca.crt | authority-data: $CA
          shop    | authority: ca.crt | authority-data: $CA, certificate-authority: null
          shop    | authority: ca.crt | authority: bundle.pem
          shop    | authority: ca.crt | authority: windows.crt
          shop    | ca.crt            | ca.crt, certificate-authority-data: null, proxy-url: '', tls-server-name: ~
          shop    | ca.crt            | ca.crt, insecure-skip-tls-verify: no, disable-compression: true
          shop    | ca.crt            | ca.crt, insecure-skip-tls-verify: null, extensions: [{name: a, extension: {b: 1}}]
          shop    | ca.crt            | ca.crt, tls-server-name: api.example
          shop    | $SERVER"          | localhost:$PORT", tls-server-name: 127.0.0.1
          shop    | $SERVER           | $SERVER/
          shop    | https             | HTTPS
          default | `, namespace: shop` | ``
          default | shop              | null
          default | shop              | ~
          default | shop              | ''
          default | shop              | ``
          shop    | apiVersion: v1    | `--- # A comment\\npreferences: null\\napiVersion: v1`
          shop    | shop}             | shop}\\n---\\ncurrent-context: other
          shop    | - name: test      | - {name: a, context: {namespace: &n shop}}\\n- {name: test, context: {cluster: c, user: u, namespace: *n}}\\n- name: b
          shop    | - name: test      | - {name: a, context: &c {cluster: c, user: u, namespace: shop}}\\n- {name: test, context: *c}\\n- name: b
          shop    | - name: test      | - {name: a, context: &c {cluster: c, user: u, namespace: x}}\\n- {name: test, context: {<<: *c, namespace: shop}}\\n- name: b
          shop    | - name: u         | - {name: a, user: &u {token: $TOKEN}}\\n- {name: u, user: *u}\\n- name: b
          """)
  void eachFormOfFileWorksAsWithKubectl(String namespace, String text, String other)
      throws Exception {
    assertThat(FILE).contains(text);
    write(FILE.replace(text, other.replace("\\n", "\n")));

    assertBothRead(namespace);
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void aFileWrittenOnWindowsIsRead(String encoding) throws Exception {
    String text = (char) 0xfeff + filled(FILE).replace("\n", "\r\n");
    Files.writeString(directory.resolve("form"), text, Charset.forName(encoding));

    assertBothRead("shop");
  }

  @Test
  void jsonWithTabsIsRead() throws Exception {
    String json = KubeYaml.parse(filled(FILE).getBytes(UTF_8)).toPrettyString();
    write(json.replace("  ", "\t"));

    assertBothRead("shop");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          http://$PROXY                                  | @$SERVER
          http://ann:a%40b@$PROXY                        | ann:a@b@$SERVER
          https://$TLS_PROXY                             | @$SERVER
          socks5://$PROXY                                | @$SERVER
          socks5://ann:secret@$PROXY                     | ann:secret@$SERVER
          http://$PROXY", tls-server-name: "api.example  | @$SERVER
          """)
  void theConfiguredProxyIsUsed(String url, String request) throws Exception {
    write(FILE.replace("ca.crt", "ca.crt, proxy-url: \"" + url + "\""));
    ForwardProxy used = url.startsWith("https") ? tlsProxy : proxy;
    assertEquals("shop", kubectl());
    used.requests.clear();

    assertEquals("shop", primacy());

    assertEquals(filled(request), used.requests.peek());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ca.crt | ca.crt, proxy-url: "http://ann:wrong@$PROXY" | the proxy answered 407
          ca.crt | ca.crt, tls-server-name: other.example       | its certificate is not trusted
          $TOKEN | $TOKEN, as: nobody                           | User "nobody" cannot get
          """)
  void whatFailsWithKubectlFailsToo(String text, String other, String expected) throws Exception {
    write(FILE.replace(text, other));

    assertThrows(IOException.class, KubeconfigFormsTest::kubectl);
    String problem =
        assertThrows(CompletionException.class, KubeconfigFormsTest::primacy).getMessage();

    assertThat(problem).contains(expected);
    assertThat(problem).doesNotContain("wrong");
  }

  @Test
  void aLoginProgramLearnsTheSameAboutTheCluster() throws Exception {
    write(
        FILE.replace("token: $TOKEN", "exec: {$EXEC, command: bin/login, provideClusterInfo: true}")
            .replace(
                "ca.crt",
                "ca.crt, tls-server-name: api.example, extensions: [{name:"
                    + " client.authentication.k8s.io/exec, extension: {audience: a, number: 1}}]"));
    assertEquals("shop", kubectl());
    JsonNode expected = Json.MAPPER.readTree(content("info.json"));
    Files.delete(directory.resolve("info.json"));

    assertEquals("shop", primacy());

    assertEquals(expected, Json.MAPPER.readTree(content("info.json")));
    assertNotEquals(0, expected.at("/spec/cluster/config").size());
  }

  @Test
  void aProxyThatCannotBeUsedIsNamedWithTheWayAroundIt() throws Exception {
    BackendContext context =
        Stores.context(Map.of("kubeconfig", write(FILE).toString()), Stores.PATIENCE);
    Access access = Access.find(context.settings(), name -> null, directory);
    Route route = access.route().through(URI.create("http://ann:wrong@" + proxy.address()));
    Access proxied =
        new Access(
            route,
            access.namespace(),
            access.tls(),
            access.credentials(),
            access.headers(),
            access.warnings());
    try (ElectionBackend store = new KubernetesBackend(context, () -> proxied)) {
      assertThatThrownBy(() -> Stores.read(store))
          .hasMessageContainingAll("through the proxy", "add 127.0.0.1 to NO_PROXY");
    }
  }
}
