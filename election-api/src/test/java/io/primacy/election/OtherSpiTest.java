package io.primacy.election;

import static io.primacy.election.ServicePath.source;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.primacy.election.spi.BackendException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Stores that were compiled for an SPI with other types or methods than this one. */
class OtherSpiTest {

  private static final String REMEDY =
      ". Install the version of this store that fits this version of Primacy";

  @TempDir static Path classes;
  @TempDir Path directory;
  private ServicePath path;

  @BeforeAll
  static void compile() throws IOException {
    String backend =
        """
        public class %s implements io.primacy.election.spi.ElectionBackend {
          public io.primacy.election.spi.Cell read(String key) { return null; }
          public void close() {}
        }
        """;
    String opening = "return new %s();";
    String failing = "throw new UnsupportedOperationException();";
    ServicePath.compile(
        classes,
        Map.of(
            "io/primacy/election/spi/Cell",
            "package io.primacy.election.spi; public class Cell {}",
            "io/primacy/election/spi/ElectionBackend",
            """
            package io.primacy.election.spi;
            public interface ElectionBackend { Cell read(String key); void close(); }
            """,
            "Tide",
            source("Tide", "tide", "").replace(failing, opening.formatted("TideBackend")),
            "TideBackend",
            backend.formatted("TideBackend")));
  }

  @BeforeEach
  void makePath() {
    path = new ServicePath(directory);
  }

  @Test
  void aProviderForAnotherSpiIsNotListedButReported(@TempDir Path older) throws IOException {
    ServicePath.compile(
        older,
        Map.of(
            "io/primacy/election/spi/ElectionProvider",
            """
            package io.primacy.election.spi;
            public interface ElectionProvider { String name(); }
            """,
            "Ebb",
            """
            public class Ebb implements io.primacy.election.spi.ElectionProvider {
              public String name() { return "ebb"; }
            }
            """));
    path.compiled(older, "a", "Ebb").offering("b", LakeProvider.class.getName());
    path.in(() -> {
      Providers providers = Providers.onClassPath();
      assertEquals(List.of("lake"), providers.available().stream().map(p -> p.name()).toList());
      assertThat(providers.broken()).hasSize(1);
      String reason = providers.broken().get(0);
      assertThat(reason)
          .startsWith("Ebb was built for another version of Primacy's SPI: it has no method")
          .endsWith(REMEDY);
      String refusal =
          assertThrows(ConfigurationException.class, () -> providers.get("ebb")).getMessage();
      assertEquals(reason + ".", refusal);
      return null;
    });
  }

  @Test
  void aBackendForAnotherSpiIsRefusedWhenItIsOpened() {
    path.compiled(classes, "a", "Tide", "TideBackend");
    path.in(() -> {
      ElectionsConfig config =
          ElectionsConfig.builder()
              .node("n1")
              .provider(Providers.onClassPath().get("tide"))
              .build();
      String refusal =
          assertThrows(BackendException.class, () -> Elections.open(config)).getMessage();
      assertThat(refusal)
          .isEqualTo(
              "TideBackend was built for another version of Primacy's SPI: it needs"
                  + " io.primacy.election.spi.Cell"
                  + REMEDY
                  + ".");
      return null;
    });
  }
}
