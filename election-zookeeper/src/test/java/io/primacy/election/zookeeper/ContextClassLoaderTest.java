package io.primacy.election.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.Elections;
import io.primacy.election.Providers;
import io.primacy.election.spi.ElectionProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ContextClassLoaderTest {

  private final ClassLoader before = Thread.currentThread().getContextClassLoader();

  @AfterEach
  void restore() {
    Thread.currentThread().setContextClassLoader(before);
  }

  @Test
  void aStoreThatOnlyTheLibrarySeesIsFound() {
    Thread.currentThread().setContextClassLoader(ClassLoader.getPlatformClassLoader());

    assertThat(Providers.onClassPath().get("zookeeper")).isInstanceOf(ZookeeperProvider.class);
  }

  @Test
  void aStoreThatBothSeeIsFoundOnce() {
    Thread.currentThread().setContextClassLoader(new ClassLoader(before) {});

    assertThat(Elections.providers())
        .extracting(ElectionProvider::name)
        .containsOnlyOnce("zookeeper");
  }
}
