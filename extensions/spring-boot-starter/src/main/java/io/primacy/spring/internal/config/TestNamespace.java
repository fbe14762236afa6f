package io.primacy.spring.internal.config;

import io.primacy.election.ElectionsConfig;
import java.util.UUID;
import org.springframework.core.env.Environment;

/**
 * Gives each test context its own namespace in the database. Spring keeps earlier contexts running,
 * and one of them would remain the leader. The same goes for a parallel test process, or the
 * application itself on the developer's machine.
 */
public final class TestNamespace {

  public static final String PROPERTY = "primacy.test.isolated";

  private static final int MAX_PREFIX_LENGTH = 40;

  private TestNamespace() {}

  /** Returns whether no other application can take part in the elections of this test. */
  public static boolean isIsolated(ElectionsConfig config, Environment properties) {
    return config.provider() instanceof MemoryStore || applies(config, properties);
  }

  /**
   * Returns whether a test gets its own namespace. That is done only in databases, because other
   * stores restrict access by namespace, or keep it in a data directory.
   */
  static boolean applies(ElectionsConfig config, Environment properties) {
    return StoreChoice.isDatabase(config.provider())
        && properties.getProperty(PROPERTY, Boolean.class, /* defaultValue= */ true);
  }

  /** Returns the namespace with a random suffix, so that nobody else uses it. */
  static String withRandomSuffix(String namespace) {
    return namespace.substring(0, Math.min(MAX_PREFIX_LENGTH, namespace.length()))
        + "-test-"
        + UUID.randomUUID().toString().substring(0, 8);
  }
}
