package io.primacy.election.node.run;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.lang.reflect.Proxy;

/**
 * Handles the signal SIGHUP, which requests a reload of the configuration.
 *
 * <p>Java offers only {@code sun.misc.Signal} for this. The compiler warns about that class, so it
 * is called by reflection. On systems without the signal (Windows, {@code -Xrs}) the configuration
 * cannot be reloaded.
 */
public final class HangupSignal {

  private static final Logger LOG = System.getLogger(HangupSignal.class.getName());

  private HangupSignal() {}

  /** Runs the action at each SIGHUP, on a thread of the JVM. */
  public static void onSignal(Runnable action) {
    try {
      Class<?> signal = Class.forName("sun.misc.Signal");
      Class<?> handler = Class.forName("sun.misc.SignalHandler");
      Object handlerProxy =
          Proxy.newProxyInstance(
              handler.getClassLoader(),
              new Class<?>[] {handler},
              (proxy, method, arguments) -> {
                if (method.getName().equals("handle")) {
                  run(action);
                  return null;
                }
                // The remaining methods are those of Object.
                return method.invoke(action, arguments);
              });
      Object hangup = signal.getConstructor(String.class).newInstance("HUP");
      signal.getMethod("handle", signal, handler).invoke(null, hangup, handlerProxy);
    } catch (ReflectiveOperationException | IllegalArgumentException e) {
      LOG.log(Level.INFO, "SIGHUP is not available: the configuration cannot be reloaded", e);
    }
  }

  private static void run(Runnable action) {
    try {
      action.run();
    } catch (RuntimeException e) {
      LOG.log(Level.WARNING, "Could not reload the configuration", e);
    }
  }
}
