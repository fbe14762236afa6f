package io.primacy.lab.bench.library;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.primacy.lab.bench.library.ElectionLibrary.Backend;
import java.util.HashSet;
import java.util.List;
import org.junit.jupiter.api.Test;

class ElectionLibraryTest {

  /** A measurement compares with the second library, and finds each one by backend and name. */
  @Test
  void eachBackendHasPrimacyFirstAndAnotherLibrary() {
    for (Backend backend : Backend.values()) {
      List<ElectionLibrary> libraries = ElectionLibraries.on(backend);
      List<String> names = names(libraries);
      assertEquals("Primacy", names.get(0));
      assertThat(names.size()).isGreaterThan(1);
      assertEquals(names.size(), new HashSet<>(names).size());
      libraries.forEach(library -> assertEquals(backend, library.backend()));
      names.forEach(name -> assertEquals(name, ElectionLibraries.named(backend, name).name()));
    }
  }

  @Test
  void anUnknownNameIsAnsweredWithTheKnownOnes() {
    IllegalArgumentException error =
        assertThrows(
            IllegalArgumentException.class,
            () -> ElectionLibraries.named(Backend.KUBERNETES, "LeaderLatch"));
    assertEquals(
        "No library on kubernetes is named LeaderLatch. Known libraries: Primacy, fabric8 LeaderElector",
        error.getMessage());
  }

  private static List<String> names(List<ElectionLibrary> libraries) {
    return libraries.stream().map(ElectionLibrary::name).toList();
  }
}
