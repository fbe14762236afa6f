package io.primacy.election.tck.sim;

import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.Capability;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.election.spi.Setting;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/** Gives nodes the backend that a test chooses. */
public record TestProvider(Function<BackendContext, ElectionBackend> backend)
    implements ElectionProvider {

  /** Gives all nodes the same backend. */
  public TestProvider(ElectionBackend shared) {
    this(context -> shared);
  }

  @Override
  public String name() {
    return "test";
  }

  @Override
  public List<Setting<?>> settings() {
    return List.of();
  }

  @Override
  public Set<Capability> capabilities() {
    return Set.of();
  }

  @Override
  public ElectionBackend open(BackendContext context) {
    return backend.apply(context);
  }
}
