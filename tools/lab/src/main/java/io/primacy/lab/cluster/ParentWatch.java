package io.primacy.lab.cluster;

import io.primacy.testing.Processes;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Arrays;

/**
 * Ends this process when its parent process ends, even by SIGKILL. The parent holds the other end
 * of standard input, which the kernel then closes.
 *
 * <p>As a main class, it runs another main class, which is its first argument, with this watch.
 */
public final class ParentWatch {

  private static final int EXIT_CODE = 1;

  private ParentWatch() {}

  public static void main(String[] args) throws Throwable {
    begin();
    Method main = Class.forName(args[0]).getMethod("main", String[].class);
    try {
      main.invoke(null, (Object) Arrays.copyOfRange(args, 1, args.length));
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }

  static void begin() {
    Processes.haltWithParent(EXIT_CODE);
  }
}
