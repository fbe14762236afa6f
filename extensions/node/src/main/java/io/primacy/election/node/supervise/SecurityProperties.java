package io.primacy.election.node.supervise;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Gives the supervisor the node's system properties for JAAS, Kerberos and TLS, without which it
 * could not close the node's session. The launcher does not put them on the supervisor's command
 * line, which any user can read, because they may include a password from an argument file.
 */
public final class SecurityProperties {

  /** Matches the properties to inherit. Debug switches are excluded, because they print keys. */
  private static final Pattern SECURITY_PROPERTY =
      Pattern.compile(
          "(?!.*debug$)(javax?\\.security\\.(auth|krb5)|sun\\.security\\.(krb5|jgss)"
              + "|javax\\.net\\.ssl|jdk\\.tls|zookeeper)\\..+");

  private static final Pattern FILE_OPTION = Pattern.compile("(?:@|-XX:VMOptionsFile=)(.+)");
  private static final Pattern QUOTED =
      Pattern.compile("\"(?:[^\"\\\\]++|\\\\.)*+\"|'(?:[^'\\\\]++|\\\\.)*+'", Pattern.DOTALL);
  private static final Pattern WORD_OR_COMMENT =
      Pattern.compile("#[^\\n]*+|(?:[^\\s\"']++|" + QUOTED + ")++", Pattern.DOTALL);

  private SecurityProperties() {}

  /**
   * Copies the properties. Call this before anything uses TLS or JAAS, which read their properties
   * only once.
   */
  public static void inheritFromNode() {
    inherited(
            NodeProgram.optionsFrom("PRIMACY_OPTS"),
            NodeProgram.optionsFrom("PRIMACY_SUPERVISOR_OPTS"))
        .forEach(System::setProperty);
  }

  /**
   * Returns the node's security properties, except those that the supervisor's options override.
   */
  static Map<String, String> inherited(List<String> nodeOptions, List<String> supervisorOptions) {
    Set<String> overridden = securityProperties(supervisorOptions).keySet();
    Map<String, String> nodeProperties = securityProperties(nodeOptions);
    nodeProperties
        .keySet()
        .removeIf(name -> overridden.contains(name) || overridden.contains(fileProperty(name)));
    return nodeProperties;
  }

  /**
   * Returns the property that names the file to which a password, type or JAAS section belongs. If
   * the supervisor has its own file, the node's values would not fit it.
   */
  private static String fileProperty(String name) {
    return name.equals("zookeeper.sasl.clientconfig")
        ? "java.security.auth.login.config"
        : name.replaceFirst("Store\\w+$", "Store").replaceFirst("Store\\..+", "Store.location");
  }

  private static Map<String, String> securityProperties(List<String> options) {
    Map<String, String> properties = new TreeMap<>();
    options.stream()
        .flatMap(SecurityProperties::expand)
        .filter(option -> option.startsWith("-D"))
        .map(option -> option.substring(2).split("=", 2))
        .filter(pair -> SECURITY_PROPERTY.matcher(pair[0]).matches())
        .forEach(pair -> properties.put(pair[0], pair.length > 1 ? pair[1] : ""));
    return properties;
  }

  private static Stream<String> expand(String option) {
    Matcher file = FILE_OPTION.matcher(option);
    try {
      // Expand only regular files, because reading a pipe would leave nothing for the node.
      if (!file.matches() || !Files.isRegularFile(Path.of(file.group(1)))) {
        return Stream.of(option);
      }
      String text =
          new String(Files.readAllBytes(Path.of(file.group(1))), Charset.defaultCharset());
      return WORD_OR_COMMENT
          .matcher(text)
          .results()
          .map(word ->
              QUOTED
                  .matcher(word.group())
                  .replaceAll(part -> Matcher.quoteReplacement(unquote(part.group()))));
    } catch (IOException | InvalidPathException _) {
      return Stream.empty(); // The node's JVM will report the unreadable file.
    }
  }

  private static String unquote(String quoted) {
    return quoted.substring(1, quoted.length() - 1).replaceAll("\\\\(?:\\R\\s*|(.))", "$1");
  }
}
