package io.primacy.election.atomix;

import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.testing.NeedsLinux;
import io.primacy.voters.sites.SiteStore;
import io.primacy.voters.sites.ThreeSites;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;

@Tag("soak")
@NeedsLinux(value = "network namespaces", root = true)
final class ThreeSitesTest extends ThreeSites {

  ThreeSitesTest() {
    super(Store.class, 1, ProcessVoters.OPTIONS);
  }

  public static final class Store implements SiteStore {

    @Override
    public ElectionProvider provider() {
      return new AtomixProvider();
    }

    @Override
    public Map<String, String> start(String site, Map<String, String> addresses, Path directory) {
      return Map.of(
          "members",
          SiteStore.members(addresses),
          "data-dir",
          directory.toString(),
          "insecure",
          "true");
    }

    @Override
    public boolean leads(ElectionBackend backend) {
      return ((AtomixBackend) backend).voter().raft().isLeader();
    }
  }
}
