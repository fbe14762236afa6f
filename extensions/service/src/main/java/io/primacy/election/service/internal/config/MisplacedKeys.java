package io.primacy.election.service.internal.config;

import io.primacy.election.internal.admin.DeclaredKey;
import io.primacy.election.internal.text.Excerpt;
import io.primacy.election.internal.text.Nearest;
import io.primacy.election.service.health.internal.CheckConfig;
import io.primacy.election.spi.ElectionProvider;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Finds keys in an application's configuration that are Primacy's settings without the right
 * prefix, such as {@code election.namespace}. They are refused rather than applied, because nodes
 * that already run with this file have ignored them.
 */
public final class MisplacedKeys {

  private static final String CAUTION =
      " If that changes the namespace, an election or the store of running nodes, stop them first.";

  /** Keys outside the section "election" that an application is unlikely to have itself. */
  private static final Pattern DISTINCTIVE =
      Pattern.compile(
          "elections(\\[\\d+]|\\.\\d+)\\.(priority|eligible|failback\\.(hold-off|moves-per-hour))"
              + "|health\\.checks\\.[^.]+\\.(type|fall|rise|elections)"
              + "|database\\.(boost|fall|rise|elections|servers\\.[^.]+\\.near)"
              + "|lifecycle\\.(start-limit|stop-limit|when-stuck)"
              + "|watchdog\\.stall-limit");

  /** Keys that count only behind something like the prefix. */
  private static final Pattern COMMON =
      Pattern.compile("elections(\\[\\d+]|\\.\\d+)?(\\.name|\\.attributes\\..+)?");

  private MisplacedKeys() {}

  /** Reports each misplaced key, unless the correct key is set. */
  public static void refuse(Source source) {
    source
        .others()
        .forEach((key, value) ->
            intendedKey(key, source.stores())
                .filter(
                    intended -> !isSet(intended, source) && counts(key, intended, value, source))
                .ifPresent(intended ->
                    source
                        .problems()
                        .add(
                            key,
                            value.origin(),
                            "%s has no effect on Primacy. Write %s, which you can also set beside it."
                                    .formatted(Excerpt.of(key), Excerpt.of(intended))
                                + CAUTION)));
  }

  /**
   * Reports a name whose key stands out by its case, as in {@code PRIMACY.ELECTION.NAMESPACE}
   * beside {@code primacy.election.node}. Nodes of preview 14 start with such a file, and ignore
   * that key without a warning, so a node that applied it would lead beside them.
   */
  public static void refuseMixedCase(Source source) {
    int prefix = Source.ROOT.length();
    if (source.values().keySet().stream().anyMatch(key -> source.spelling(key).equals(key))) {
      source
          .values()
          .forEach((key, value) -> {
            String written = source.spelling(key);
            if (!written.startsWith(Source.ROOT)
                && !written.substring(prefix).equals(key.substring(prefix))
                && key.matches(
                    "primacy\\.(election\\.(?!timing\\.).+|elections[^.]*(\\.\\d+)?(\\.name)?)")) {
              String message = "%s differs in case from the other keys. Write %s.";
              source.problems().add(key, value.origin(), message.formatted(written, key) + CAUTION);
            }
          });
    }
  }

  private static boolean isSet(String intended, Source source) {
    // The names of the elections can be written in several ways.
    String wanted =
        Section.withoutIndex(intended)
            .replaceFirst("(?<=\\.elections)(\\[\\d+]|\\.\\d+)(\\.name)?$", "");
    return source.values().keySet().stream()
        .anyMatch(key -> Source.isIn(comparable(wanted), comparable(key)));
  }

  private static String comparable(String key) {
    return key.toLowerCase(Locale.ROOT).replace('[', '.').replace("]", "");
  }

  private static boolean counts(String key, String intended, Value value, Source source) {
    if (intended.endsWith(".type") && intended.startsWith("primacy.health.")) {
      return CheckConfig.types().stream()
          .anyMatch(type -> type.name().equalsIgnoreCase(value.text().strip()));
    }
    // Beside a main configuration, test.primacy.* is a profile. Only its namespace is too dangerous
    // to overlook, unless it has the form of Quarkus' profiles.
    boolean isProfile =
        key.toLowerCase(Locale.ROOT).contains(".primacy.")
            && source.values().containsKey("primacy.election.provider");
    return !key.startsWith("%") && (!isProfile || intended.equals("primacy.election.namespace"));
  }

  /** Returns the correct key for a Primacy setting whose prefix is missing, misspelt or nested. */
  public static Optional<String> intendedKey(String key, Supplier<List<ElectionProvider>> stores) {
    if (Source.isOurs(key)) {
      return Optional.empty();
    }
    String visible = key.replaceAll("[\\p{Cf}\\p{Z}]", "").toLowerCase(Locale.ROOT);
    String dotted = visible.startsWith("primacy_") ? visible.replace('_', '.') : visible;
    String[] parts = dotted.split("\\.", 2);
    boolean isMisspelt = Nearest.to(parts[0], List.of(Source.ROOT)).isPresent();
    String bare =
        isMisspelt ? parts[parts.length - 1] : dotted.replaceFirst("^.*\\.primacy\\.", "");
    if (bare.startsWith("election.")) {
      return DeclaredKey.find(bare.substring("election.".length()), stores)
          .map(found -> "primacy.election." + found.key());
    }
    boolean hasPrefix = !bare.equals(dotted);
    return DISTINCTIVE.matcher(bare).matches() || (hasPrefix && COMMON.matcher(bare).matches())
        ? Optional.of("primacy." + bare)
        : Optional.empty();
  }
}
