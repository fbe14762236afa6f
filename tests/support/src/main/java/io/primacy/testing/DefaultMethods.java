package io.primacy.testing;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;

/** Stands for an implementation that overrides none of an interface's default methods. */
public final class DefaultMethods {

  private DefaultMethods() {}

  /** Returns an instance on which every abstract method throws. */
  public static <T> T of(Class<T> type) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(), new Class<?>[] {type}, InvocationHandler::invokeDefault));
  }
}
