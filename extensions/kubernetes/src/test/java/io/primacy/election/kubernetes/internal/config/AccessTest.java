package io.primacy.election.kubernetes.internal.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.primacy.election.kubernetes.KubernetesProvider;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.Settings;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How the store finds the API server. */
final class AccessTest {

  private static final String FILE =
      """
      apiVersion: v1
      kind: Config
      current-context: office
      contexts:
      - name: office
        context: {cluster: first, user: admin, namespace: shop}
      - name: other
        context: {cluster: second, user: program}
      clusters:
      - name: first
        cluster: {server: "https://k8s.example:6443/", certificate-authority-data: QQ==}
      - name: second
        cluster: {server: "https://[fd00::1]:6443", certificate-authority: ca.crt}
      users:
      - name: admin
        user: {token: secret}
      - name: program
        user:
          exec:
            apiVersion: client.authentication.k8s.io/v1
            command: sh
            args: [-c, 'echo run >> "$LOG"; echo "{\\"status\\": {\\"token\\": \\"t-$TOKEN\\"}}"']
            env: [{name: TOKEN, value: "7"}, {name: LOG, value: "LOG-FILE"}]
      """;

  @TempDir Path directory;
  private final Map<String, String> variables = new HashMap<>();
  private Path account;

  @BeforeEach
  void createFiles() throws IOException {
    variables.put("HOME", directory.toString());
    account = directory.resolve("account");
    Files.createDirectory(directory.resolve(".kube"));
  }

  private void createAccount() throws IOException {
    Files.createDirectory(account);
    Files.writeString(account.resolve("token"), "of the pod\n");
    Files.writeString(account.resolve("namespace"), "prod\n");
    Files.writeString(account.resolve("ca.crt"), "authority");
    variables.put("KUBERNETES_SERVICE_HOST", "10.0.0.1");
    variables.put("KUBERNETES_SERVICE_PORT", "443");
  }

  private Path write(String name, String text) throws IOException {
    return Files.writeString(
        directory.resolve(name), text.replace("LOG-FILE", directory.resolve("log").toString()));
  }

  private Access find(String... settings) {
    Map<String, String> raw = new HashMap<>();
    for (int i = 0; i < settings.length; i += 2) {
      raw.put(settings[i], settings[i + 1]);
    }
    List<String> problems = new ArrayList<>();
    Settings checked =
        Settings.check("election.kubernetes.", new KubernetesProvider().settings(), raw, problems);
    assertEquals(List.of(), problems);
    return Access.find(checked, variables::get, account);
  }

  private String problem(String... settings) {
    return String.valueOf(assertThrows(BackendException.class, () -> find(settings)).getMessage());
  }

  @Test
  void aPodNeedsNoSetting() throws IOException {
    createAccount();
    write(".kube/config", FILE);

    Access access = find();

    assertEquals(URI.create("https://10.0.0.1:443"), access.server());
    assertEquals("prod", access.namespace());
    assertEquals(new KubernetesTls("authority", "", ""), access.tls());
    assertEquals(Optional.of("of the pod"), access.credentials().token());
    assertEquals("other", find("namespace", "other").namespace());
  }

  @Test
  void aPodWithAnIpv6AddressIsSupported() throws IOException {
    createAccount();
    variables.put("KUBERNETES_SERVICE_HOST", "fd00::1");

    assertEquals(URI.create("https://[fd00::1]:443"), find().server());
  }

  @Test
  void aPodUsesThePortAndTheProxyOfKubectl() throws IOException {
    createAccount();
    assertEquals("https://10.0.0.1:443", find().route().toString());

    variables.put("KUBERNETES_SERVICE_PORT", "6443");
    variables.put("https_proxy", "ann:secret@proxy");
    variables.put("no_proxy", "10.0.0.1:443");
    assertEquals("https://10.0.0.1:6443 through the proxy proxy:80", find().route().toString());

    variables.put("no_proxy", "10.0.0.1");
    assertEquals("https://10.0.0.1:6443", find().route().toString());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          k8s.example | ''                    | true
          k8s.example | *                     | false
          k8s.example | other, EXAMPLE        | false
          k8s.example | .example              | false
          k8s.example | *.example             | false
          k8s.example | .k8s.example          | true
          k8s.example | 8s.example            | true
          k8s.example | k8s.example:6443      | false
          k8s.example | k8s.example:443       | true
          10.96.0.1   | 10.96.0.0/12          | false
          10.96.0.1   | 10.112.0.0/12,0.1,::/0 | true
          [fd00::1]   | fd00::/8              | false
          [fd00::1]   | fd00:0::1             | false
          [fd00::1]   | [fd00::1]:6443        | false
          localhost   | ''                    | false
          127.0.0.2   | ''                    | false
          """)
  void theNoProxyVariableIsInterpretedAsByKubectl(String host, String noProxy, boolean hasProxy) {
    variables.putAll(Map.of("HTTPS_PROXY", "http://proxy:3128", "NO_PROXY", noProxy));
    Route route = Route.to(URI.create("https://" + host + ":6443"));

    assertEquals(hasProxy, ProxyVariables.proxyFor(route, variables::get).isPresent());
  }

  @Test
  void aPodUsesTheVariableForItsNamespaceOnlyWithoutTheFile() throws IOException {
    createAccount();
    variables.put("POD_NAMESPACE", "other");
    assertEquals("prod", find().namespace());

    Files.delete(account.resolve("namespace"));
    Files.delete(account.resolve("ca.crt"));
    assertEquals("other", find().namespace());
    assertEquals(KubernetesTls.DEFAULT, find().tls());
  }

  @Test
  void aPodUsesItsServiceAccountIfTheVariableSelectsNoContext() throws IOException {
    createAccount();
    for (Path file : List.of(directory.resolve("missing"), write("empty", ""))) {
      variables.put("KUBECONFIG", file.toString());

      assertEquals("prod", find().namespace());
      assertThat(find().warnings().get(0)).contains("selects no context");
      assertThat(problem("kubeconfig", file.toString())).contains(file.toString());
    }
  }

  @Test
  void theLastTokenIsUsedWhileItsFileIsReplaced() throws IOException {
    createAccount();
    Credentials credentials = find().credentials();
    assertEquals(Optional.of("of the pod"), credentials.token());

    Files.writeString(account.resolve("token"), "");
    assertEquals(Optional.of("of the pod"), credentials.token());
    Files.delete(account.resolve("token"));
    assertEquals(Optional.of("of the pod"), credentials.token());
  }

  @Test
  void aNamespaceFromAMergeKeyMustBeConfirmed() throws IOException {
    write(".kube/config", FILE.replace("namespace: shop", "<<: {namespace: shop}"));

    assertThat(problem()).contains("'shop' only by a merge key");
    assertEquals("shop", find("namespace", "shop").namespace());
  }

  /* Preview 14 reads them in the same way. Another reading would give two leaders in an upgrade. */
  @ParameterizedTest
  @CsvSource({
    "010, 8",
    "089, 089",
    "0x1f, 31",
    "123, 123",
    "yes, true",
    "off, false",
    "y, y",
    "12:30, 12:30",
    "2024-01-01, 2024-01-01",
    "null, default",
    "{a: b}, default"
  })
  void anUnquotedNamespaceKeepsItsMeaning(String written, String namespace) throws IOException {
    write(".kube/config", FILE.replace("namespace: shop", "namespace: " + written));

    assertEquals(namespace, find().namespace());
  }

  @Test
  void aNamespaceCanBeAnAlias() throws IOException {
    write(".kube/config", "names: [&ns shop]\n" + FILE.replace("shop", "*ns"));

    assertEquals("shop", find().namespace());
  }

  @Test
  void anAdministratorUsesTheFilesOfKubectl() throws IOException {
    write(".kube/config", FILE);

    Access access = find();

    assertEquals(URI.create("https://k8s.example:6443"), access.server());
    assertEquals("shop", access.namespace());
    assertEquals(new KubernetesTls("A", "", ""), access.tls());
    assertEquals(Optional.of("secret"), access.credentials().token());
  }

  @Test
  void severalFilesAreUsedAsOne() throws IOException {
    createAccount();
    Path first = write("first", "current-context: other");
    Path second = write("second", FILE);
    write("ca.crt", "authority");
    variables.put(
        "KUBECONFIG", first + File.pathSeparator + "missing" + File.pathSeparator + second);

    Access access = find();

    assertEquals(URI.create("https://[fd00::1]:6443"), access.server());
    assertEquals("default", access.namespace());
    assertEquals("authority", access.tls().authorities());
  }

  @Test
  void aLoginProgramRunsAgainOnlyAfterItsTokenWasRejected() throws IOException {
    write("ca.crt", "authority");
    Path file = write("config", FILE);

    Credentials credentials = find("kubeconfig", file.toString(), "context", "other").credentials();

    assertEquals(Optional.of("t-7"), credentials.token());
    assertEquals(Optional.of("t-7"), credentials.token());
    assertEquals(1, Files.readAllLines(directory.resolve("log")).size());
    credentials.onRejected();
    assertEquals(Optional.of("t-7"), credentials.token());
    assertEquals(2, Files.readAllLines(directory.resolve("log")).size());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          command: sh       | command: no-such-program       | cannot be started
          echo run          | exit 3; echo run               | exit code 3. Log in again.
          t-$TOKEN          |                                | printed no token
          echo run          | echo "{t-$TOKEN: ["; exit; :   | printed no ExecCredential
          echo run          | yes; echo run                  | printed more than 1 MiB
          command: sh       | "installHint": Ask Ann\\n      command: /no/such | Install it: Ask Ann.
          """)
  void aFailingLoginProgramIsNamed(String text, String wrong, String expected) throws IOException {
    write("ca.crt", "authority");
    Path file =
        write("config", FILE.replace(text, wrong == null ? "" : wrong.replace("\\n", "\n")));
    Credentials credentials = find("kubeconfig", file.toString(), "context", "other").credentials();

    IOException failure = assertThrows(IOException.class, credentials::token);

    assertThat(failure.getMessage()).contains(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          current-context: office  | current-context: ''       | has no current context
          current-context: office  | current-context: missing  | has no context 'missing'
          user: admin              | user: missing             | has no user 'missing'
          https://k8s              | http://k8s                | http is only allowed for this machine
          QQ==                     | Q!                        | invalid certificate-authority-data
          token: secret            | as-groups: [secret]       | without 'as'
          token: secret            | auth-provider: {name: gcp} | use a login program
          {token: secret}          | &a {token: secret, b: *a} | recursive aliases
          {server: "https://k8s    | {proxy-url: "ftp://a:secret@b", server: "https://k8s | invalid proxy-url
          {server: "https://k8s    | {tls-server-name: a/b, server: "https://k8s | invalid tls-server-name
          https://k8s              | ftp://a:secret@k8s        | Write https://host:port
          {server: "https://k8s    | {insecure-skip-tls-verify: true, server: "https://k8s | contains insecure-skip-tls-verify
          {token: secret}          | {token: [secret           | is not valid YAML, near line
          """)
  void aMistakeInTheFileIsExplained(String text, String wrong, String expected) throws IOException {
    Path file = write("config", FILE.replace(text, wrong));

    String problem = problem("kubeconfig", file.toString());

    assertThat(problem).contains(expected);
    assertThat(problem).contains(file.toString());
    assertThat(problem).doesNotContain("secret");
  }

  @Test
  void aFileInAnotherEncodingIsRefusedForThatReason() throws IOException {
    Path file = Files.writeString(write("config", ""), FILE + "# gr\u00fcn\n", ISO_8859_1);

    assertThat(problem("kubeconfig", file.toString())).contains(file.toString(), "UTF-8");
  }

  @Test
  void aFilePastTheLimitsIsRefusedForThatReason() throws IOException {
    String large = write("large", FILE + "a: [" + "1,".repeat(1 << 19) + "]").toString();
    assertThat(problem("kubeconfig", large)).contains(large, "larger than 1 MB", "--minify");

    for (int depth : new int[] {40, 40_000}) {
      String nested = "{\"a\": ".repeat(depth) + 1 + "}".repeat(depth);
      for (String text : new String[] {nested, FILE + "a: " + nested}) {
        assertThat(problem("kubeconfig", write("deep", text).toString()))
            .contains("more than 32 levels");
      }
    }
  }

  @Test
  void anUnknownContextIsShownBesideTheKnownOnes() throws IOException {
    String problem = problem("kubeconfig", write("config", FILE).toString(), "context", "ofice");

    assertThat(problem).contains("has no context 'ofice', only [office, other].");
  }

  @Test
  void missingFilesAreNotReportedAsAMissingContext() {
    variables.put("KUBECONFIG", "missing" + File.pathSeparator + "absent");

    assertEquals(
        "No file of the kubeconfig [missing, absent] exists. Check the file names.", problem());
  }

  @Test
  void withoutAClusterBothPlacesAreNamed() {
    assertEquals(
        "No Kubernetes cluster was found: there is neither a service account in "
            + account
            + " nor the file "
            + directory.resolve(".kube/config")
            + ". Run this in a pod, or set primacy.election.kubernetes.kubeconfig.",
        problem());
  }
}
