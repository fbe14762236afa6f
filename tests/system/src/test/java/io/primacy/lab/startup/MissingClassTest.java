package io.primacy.lab.startup;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.testing.Modules;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.ServiceLoader;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The application's build has excluded a jar that its store needs. */
@Tag("service")
class MissingClassTest {

  @ParameterizedTest
  @CsvSource({
    "zookeeper, netty-handler, io.netty.handler.ssl.",
    "zookeeper, netty-codec, io.netty.handler.codec.",
    "zookeeper, netty-transport-classes-epoll, io.netty.channel.epoll.",
    "atomix, netty-codec, io.netty.handler.codec.",
    "atomix, objenesis, org.objenesis."
  })
  void theClassIsNamedAtOnce(String store, String jar, String missing) throws IOException {
    try (URLClassLoader loader = new URLClassLoader(jarsWithout(jar, store), new OnlyTheApi())) {
      var config =
          ElectionsConfig.builder()
              .node("n1")
              .provider(
                  ServiceLoader.load(ElectionProvider.class, loader).findFirst().orElseThrow());
      if (store.equals("zookeeper")) {
        config
            .set("election.zookeeper.connect", "127.0.0.1:1")
            .set("election.zookeeper.tls", "true");
      } else {
        config.set("election.atomix.members", "voter=127.0.0.1:1");
      }

      assertThatThrownBy(() -> Elections.open(config.build()).close())
          .hasMessageContaining("Cannot load the class " + missing);
    }
  }

  private static URL[] jarsWithout(String excluded, String store) throws IOException {
    List<URL> urls = new ArrayList<>();
    try (var jars =
        Files.newDirectoryStream(Modules.folderOf("election-" + store).resolve("target/backend"))) {
      for (Path jar : jars) {
        if (!jar.getFileName().toString().startsWith(excluded)) {
          urls.add(jar.toUri().toURL());
        }
      }
    }
    return urls.toArray(URL[]::new);
  }

  /** Hides the stores and libraries of the test's own class path. */
  private static final class OnlyTheApi extends ClassLoader {
    OnlyTheApi() {
      super(getPlatformClassLoader());
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
      if (!name.matches("(org\\.slf4j|io\\.primacy\\.election(?!\\.(zookeeper|atomix)))\\..*")) {
        throw new ClassNotFoundException(name);
      }
      return Elections.class.getClassLoader().loadClass(name);
    }
  }
}
