package io.primacy.lab.bench.library;

import io.primacy.lab.bench.library.ElectionLibrary.Backend;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The libraries that the benchmarks compare. */
public final class ElectionLibraries {

  private ElectionLibraries() {}

  /** The libraries on a backend, starting with Primacy. */
  public static List<ElectionLibrary> on(Backend backend) {
    return switch (backend) {
      case ZOOKEEPER -> List.of(new PrimacyLibrary(backend), new CuratorLibrary());
      case POSTGRES, MYSQL ->
          List.of(
              new PrimacyLibrary(backend),
              LockTableLibrary.shedLock(backend),
              LockTableLibrary.spring(backend),
              new FencedLibrary(backend, ""));
      case KUBERNETES -> List.of(new PrimacyLibrary(backend), new KubernetesLibrary());
    };
  }

  /** The libraries on ZooKeeper, and Primacy with a fence in the database of the leader. */
  public static List<ElectionLibrary> withFence() {
    return Stream.concat(
            on(Backend.ZOOKEEPER).stream(), Stream.of(new FencedLibrary(Backend.ZOOKEEPER, "")))
        .toList();
  }

  /** Primacy on ZooKeeper, and each recipe of Curator that can elect a leader. */
  public static List<ElectionLibrary> withAllRecipes() {
    return Stream.concat(
            on(Backend.ZOOKEEPER).stream(), Stream.of(CuratorRecipe.SELECTOR, CuratorRecipe.MUTEX))
        .toList();
  }

  /** Primacy on PostgreSQL, and the home-made elections with an advisory lock. */
  public static List<ElectionLibrary> withAdvisoryLocks() {
    return List.of(
        new PrimacyLibrary(Backend.POSTGRES),
        AdvisoryLockLibrary.PLAIN,
        AdvisoryLockLibrary.WITH_TIMEOUTS);
  }

  /** The library on a backend with a name. */
  public static ElectionLibrary named(Backend backend, String name) {
    return Stream.of(
            on(backend),
            withFence(),
            withAllRecipes(),
            withAdvisoryLocks(),
            AdaptiveLibrary.on(backend))
        .flatMap(List::stream)
        .filter(library -> library.backend() == backend && library.name().equals(name))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "No library on "
                    + backend.provider()
                    + " is named "
                    + name
                    + ". Known libraries: "
                    + on(backend).stream()
                        .map(ElectionLibrary::name)
                        .collect(Collectors.joining(", "))));
  }
}
