package io.primacy.spring.base;

import io.primacy.spring.LeaderOnly;

/** Base classes in another package than the beans that extend them. */
public final class BaseJobs {

  private BaseJobs() {}

  /** A subclass in another package cannot override its method. */
  public abstract static class PackagePrivate {
    @LeaderOnly
    void run() {}
  }

  /** Each subclass can override its method. */
  public abstract static class Protected {
    @LeaderOnly
    protected void run(Runnable work) {
      work.run();
    }

    /** Calls the method of a bean. */
    public static void call(Protected bean, Runnable work) {
      bean.run(work);
    }
  }
}
