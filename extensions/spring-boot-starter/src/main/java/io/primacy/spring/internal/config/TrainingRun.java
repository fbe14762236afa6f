package io.primacy.spring.internal.config;

import io.primacy.election.ElectionsConfig;
import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.BlockingBackend;
import io.primacy.election.spi.Capability;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.election.spi.Setting;
import java.util.List;
import java.util.Set;
import org.springframework.context.support.DefaultLifecycleProcessor;
import org.springframework.core.SpringProperties;

/**
 * The store for a training run: a start that only creates the beans and exits, to fill a CDS
 * archive or an AOT cache. That usually happens in a build, which has neither the store nor a
 * node's name and certificates. An embedded voter would even leave its identity in the image. This
 * store never answers, so nothing can lead with it.
 */
public final class TrainingRun implements ElectionProvider {

  /**
   * Returns whether this is a training run. Spring reads that setting from the system properties,
   * not from the application's properties.
   */
  public static boolean isActive() {
    return DefaultLifecycleProcessor.ON_REFRESH_VALUE.equalsIgnoreCase(
        SpringProperties.getProperty(DefaultLifecycleProcessor.EXIT_PROPERTY_NAME));
  }

  /** Returns the configuration of a training run, for which no property is read. */
  static ElectionsConfig config() {
    return ElectionsConfig.builder().application("training").provider(new TrainingRun()).build();
  }

  @Override
  public String name() {
    return "training";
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
    return new BlockingBackend(
        context,
        "No store",
        context.lease(),
        () -> {
          throw new BackendException("this is a training run (spring.context.exit=onRefresh)");
        });
  }
}
