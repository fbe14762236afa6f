package io.primacy.election.tck.internal.junit;

import io.primacy.election.tck.internal.junit.Picks.Pick;
import java.util.List;
import java.util.Optional;
import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.engine.UniqueId;
import org.junit.platform.engine.discovery.ClassSelector;
import org.junit.platform.engine.discovery.MethodSelector;
import org.junit.platform.engine.discovery.NestedClassSelector;
import org.junit.platform.engine.discovery.NestedMethodSelector;
import org.junit.platform.engine.discovery.UniqueIdSelector;
import org.junit.platform.launcher.LauncherDiscoveryListener;
import org.junit.platform.launcher.LauncherDiscoveryRequest;

/**
 * Records in {@link Picks} which rules a JUnit discovery request selects by name. Filters are
 * ignored, because a build's filter can skip rules by accident, whereas a selection is deliberate.
 * JUnit loads this class through the {@code ServiceLoader}.
 */
public final class PickListener implements LauncherDiscoveryListener {

  @Override
  public void launcherDiscoveryStarted(LauncherDiscoveryRequest request) {
    List<Optional<Pick>> picks =
        request.getSelectorsByType(DiscoverySelector.class).stream()
            .map(PickListener::pick)
            .toList();
    // An unrecognized selector, such as a package, may include the whole kit. In that case no rule
    // counts as picked.
    Picks.set(
        picks.stream().allMatch(Optional::isPresent)
            ? picks.stream().flatMap(Optional::stream).toList()
            : List.of());
  }

  private static Optional<Pick> pick(DiscoverySelector selector) {
    if (selector instanceof ClassSelector whole) {
      return Optional.of(new Pick(whole.getClassName(), "", ""));
    }
    if (selector instanceof MethodSelector test) {
      return Optional.of(new Pick(test.getClassName(), "", test.getMethodName()));
    }
    if (selector instanceof NestedClassSelector chapter) {
      return nested(chapter.getEnclosingClassNames().get(0), chapter.getNestedClassName(), "");
    }
    if (selector instanceof NestedMethodSelector rule) {
      return nested(
          rule.getEnclosingClassNames().get(0), rule.getNestedClassName(), rule.getMethodName());
    }
    if (selector instanceof UniqueIdSelector unique) {
      UniqueId id = unique.getUniqueId();
      // Strip the declaring class and the parameter list, leaving the method name.
      String method = segment(id, "method").replaceAll(".*#|\\(.*", "");
      return nested(segment(id, "class"), segment(id, "nested-class"), method);
    }
    return Optional.empty();
  }

  private static Optional<Pick> nested(String kit, String chapter, String method) {
    return Optional.of(new Pick(kit, chapter.substring(chapter.lastIndexOf('$') + 1), method));
  }

  private static String segment(UniqueId id, String type) {
    return id.getSegments().stream()
        .filter(segment -> segment.getType().equals(type))
        .map(UniqueId.Segment::getValue)
        .findFirst()
        .orElse("");
  }
}
