package io.primacy.election.node.operate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.primacy.election.node.config.CommandConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A store need not be able to list its records. */
@Tag("service")
class NamespacesTest {

  @Test
  void withoutAListingOnlyStatusAssumesTheDefaultNamespace(@TempDir Path folder)
      throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("store.conf"),
            "primacy.election { provider = zookeeper, zookeeper.connect = \"127.0.0.1:1\" }");
    Namespaces unlisted = new Namespaces(CommandConfig.read(file), Duration.ZERO, Optional.empty());

    assertThat(unlisted.namesToShow()).containsExactly("default");
    assertThatThrownBy(unlisted::names).hasMessageContaining("Name one with --namespace");
  }
}
