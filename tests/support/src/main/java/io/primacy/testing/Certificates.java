package io.primacy.testing;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.List;

/**
 * Creates key stores and trust stores in a directory. Each one is the file {@code NAME.p12} with
 * the password {@link #PASSWORD}. A new one replaces the file at once, as a renewal would.
 */
public final class Certificates {

  public static final String PASSWORD = "not a secret";

  /** The name of the CA that signs the certificates of {@link #issued}. */
  public static final String CA = "ca";

  /* Without these, keytool spends two thirds of its time on protecting a public password. */
  private static final List<String> QUICK_KEYTOOL =
      List.of(
          "-J-XX:TieredStopAtLevel=1",
          "-J-Dkeystore.pkcs12.keyPbeIterationCount=1",
          "-J-Dkeystore.pkcs12.certPbeIterationCount=1",
          "-J-Dkeystore.pkcs12.macIterationCount=1");

  private final Path directory;

  public Certificates(Path directory) {
    this.directory = directory;
  }

  /** Returns the path of a store, which need not exist yet. */
  public Path file(String name) {
    return directory.resolve(name + ".p12");
  }

  /**
   * Creates a key store with a self-signed certificate.
   *
   * @param options further options of {@code keytool -genkeypair}, for example {@code -validity}
   *     (90 days by default), {@code -startdate} or {@code -ext}
   */
  public Path selfSigned(String name, String subject, String... options) throws IOException {
    Path draft = draft(name);
    generateKey(draft, name, subject, List.of(options));
    return Files.move(draft, file(name), REPLACE_EXISTING);
  }

  /**
   * Creates a key store with a certificate of the {@link #CA}, which is created at the first call.
   *
   * @param options as for {@link #selfSigned}
   */
  public Path issued(String name, String subject, String... options)
      throws IOException, GeneralSecurityException {
    if (!Files.exists(file(CA))) {
      selfSigned(CA, "CN=CA", "-ext", "bc:c");
    }
    return issuedBy(CA, name, subject, options);
  }

  /** Like {@link #issued}, but signed with the key store {@code authority}. */
  public Path issuedBy(String authority, String name, String subject, String... options)
      throws IOException, GeneralSecurityException {
    // keytool signs only with a key in the same store, so the CA is there for a moment.
    Path draft = Files.copy(file(authority), draft(name));
    List<String> signed = new ArrayList<>(List.of("-signer", authority));
    signed.addAll(List.of(options));
    generateKey(draft, name, subject, signed);
    KeyStore keys = load(draft);
    keys.deleteEntry(authority);
    return save(keys, name);
  }

  /** Creates a trust store with the certificates of the given key stores. */
  public Path trustStore(String name, String... trusted)
      throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    for (String owner : trusted) {
      KeyStore keys = load(file(owner));
      store.setCertificateEntry(owner, keys.getCertificate(keys.aliases().nextElement()));
    }
    return save(store, name);
  }

  private void generateKey(Path store, String alias, String subject, List<String> options)
      throws IOException {
    List<String> command = new ArrayList<>();
    command.addAll(List.of(JavaCommand.jdkTool("keytool"), "-genkeypair", "-keyalg", "EC"));
    command.addAll(List.of("-alias", alias, "-dname", subject));
    command.addAll(List.of("-storetype", "PKCS12", "-storepass", PASSWORD));
    command.addAll(List.of("-keystore", store.toString()));
    command.addAll(options);
    command.addAll(QUICK_KEYTOOL);
    Processes.run(command, directory.resolve("keytool.log"));
  }

  private Path save(KeyStore store, String name) throws IOException, GeneralSecurityException {
    try (OutputStream out = Files.newOutputStream(draft(name))) {
      store.store(out, PASSWORD.toCharArray());
    }
    return Files.move(draft(name), file(name), REPLACE_EXISTING);
  }

  private Path draft(String name) {
    return directory.resolve(name + ".draft");
  }

  private static KeyStore load(Path file) throws IOException, GeneralSecurityException {
    return KeyStore.getInstance(file.toFile(), PASSWORD.toCharArray());
  }
}
