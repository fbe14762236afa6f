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
            .map(PickListener::toPick)
            .toList();
    // An unrecognized selector, such as a package, may include the whole kit. In that case no rule
    // counts as picked.
    Picks.set(
        picks.stream().allMatch(Optional::isPresent)
            ? picks.stream().flatMap(Optional::stream).toList()
            : List.of());
  }

  private static Optional<Pick> toPick(DiscoverySelector selector) {
    return switch (selector) {
      case ClassSelector testClass -> Optional.of(new Pick(testClass.getClassName(), "", ""));
      case MethodSelector test ->
          Optional.of(new Pick(test.getClassName(), "", test.getMethodName()));
      case NestedClassSelector chapter ->
          nestedPick(chapter.getEnclosingClassNames().getFirst(), chapter.getNestedClassName(), "");
      case NestedMethodSelector rule ->
          nestedPick(
              rule.getEnclosingClassNames().getFirst(),
              rule.getNestedClassName(),
              rule.getMethodName());
      case UniqueIdSelector unique -> {
        UniqueId id = unique.getUniqueId();
        // Strip the declaring class and the parameter list, leaving the method name.
        String method = segment(id, "method").replaceAll(".*#|\\(.*", "");
        yield nestedPick(segment(id, "class"), segment(id, "nested-class"), method);
      }
      default -> Optional.empty();
    };
  }

  private static Optional<Pick> nestedPick(String kit, String chapter, String method) {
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
