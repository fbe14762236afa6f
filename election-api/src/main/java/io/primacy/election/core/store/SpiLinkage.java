package io.primacy.election.core.store;

import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionProvider;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Detects a store that was compiled for another version of the SPI. Java links methods only when
 * they are called, so such a store would load, and its node would never lead.
 */
public final class SpiLinkage {

  private SpiLinkage() {}

  /**
   * Returns why a provider is incompatible with this SPI, or empty if it is compatible. {@link
   * #open} checks its backend.
   */
  public static Optional<String> mismatch(ElectionProvider provider) {
    return mismatch(provider.getClass(), ElectionProvider.class);
  }

  /**
   * Opens a backend.
   *
   * @throws BackendException if the provider or the backend does not fit this SPI
   */
  public static ElectionBackend open(ElectionProvider provider, BackendContext context) {
    ElectionBackend backend;
    try {
      backend = provider.open(context);
    } catch (LinkageError e) {
      Optional<String> mismatch = missingSpiClass(provider.getClass(), e);
      if (mismatch.isPresent()) {
        throw new BackendException(mismatch.get() + ".", e);
      }
      throw e;
    }
    Optional<String> mismatch = mismatch(backend.getClass(), ElectionBackend.class);
    if (mismatch.isPresent()) {
      backend.close();
      throw new BackendException(mismatch.get() + ".");
    }
    return backend;
  }

  private static Optional<String> mismatch(Class<?> type, Class<?> spi) {
    try {
      List<Method> implemented =
          Stream.of(type.getMethods()).filter(m -> !Modifier.isAbstract(m.getModifiers())).toList();
      return Stream.of(spi.getMethods())
          .filter(needed -> Modifier.isAbstract(needed.getModifiers()))
          .filter(
              needed -> implemented.stream().noneMatch(method -> hasSameSignature(method, needed)))
          .map(needed -> mismatchMessage(type, "has no method " + signature(needed)))
          .findFirst();
    } catch (LinkageError e) {
      return missingSpiClass(type, e);
    }
  }

  /*
   * Returns a message if the error is about one of Primacy's classes. A missing class of another
   * library is not a mismatch, because the store may never use that class.
   */
  private static Optional<String> missingSpiClass(Class<?> type, LinkageError e) {
    String missing = String.valueOf(e.getMessage()).replace('/', '.');
    return missing.contains("io.primacy.election.")
        ? Optional.of(mismatchMessage(type, "needs " + missing))
        : Optional.empty();
  }

  private static boolean hasSameSignature(Method method, Method needed) {
    return method.getName().equals(needed.getName())
        && method.getReturnType() == needed.getReturnType()
        && Arrays.equals(method.getParameterTypes(), needed.getParameterTypes());
  }

  private static String mismatchMessage(Class<?> type, String reason) {
    return type.getName()
        + " was built for another version of Primacy's SPI: it "
        + reason
        + ". Install the version of this store that fits this version of Primacy";
  }

  private static String signature(Method method) {
    List<String> types =
        Stream.of(method.getParameterTypes()).map(parameter -> parameter.getSimpleName()).toList();
    return method.getName() + "(" + String.join(", ", types) + ")";
  }
}
