package io.primacy.election.node.backends;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.Elections;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleFinder;
import java.net.URISyntaxException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

final class SharedPackagesTest {

  @Test
  void aBackendSeesExactlyThePackagesThatTheApiExports() throws URISyntaxException {
    Path api = Path.of(Elections.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    ModuleDescriptor module =
        ModuleFinder.of(api).find("io.primacy.election").orElseThrow().descriptor();

    assertThat(module.exports())
        .map(ModuleDescriptor.Exports::source)
        .containsExactlyInAnyOrderElementsOf(InstalledBackends.SHARED_PACKAGES);
  }
}
