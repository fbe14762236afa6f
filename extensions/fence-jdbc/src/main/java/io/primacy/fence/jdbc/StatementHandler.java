package io.primacy.fence.jdbc;

import io.primacy.fence.jdbc.Forwarding.Call;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Routes the executions of a statement through its connection's {@link ConnectionGuard}. */
final class StatementHandler implements InvocationHandler {

  /** Decides what {@code getConnection} returns, given its declared type and the real getter. */
  interface Owner {
    @Nullable Object get(Class<?> type, Call getter) throws Throwable;
  }

  private final Statement target;
  private final Owner connectionResolver;
  private final @Nullable ConnectionGuard guard;
  private final @Nullable String preparedSql;
  private final boolean isUpdatable;
  private List<String> batch = new ArrayList<>();

  private StatementHandler(
      Statement target,
      Object[] creationArguments,
      Owner connectionResolver,
      @Nullable ConnectionGuard guard) {
    this.target = target;
    this.connectionResolver = connectionResolver;
    this.guard = guard;
    this.preparedSql = sqlIn(creationArguments);
    this.isUpdatable =
        creationArguments != null
            && Arrays.asList(creationArguments).contains(ResultSet.CONCUR_UPDATABLE);
  }

  /**
   * @param creationArguments the arguments with which the statement was created
   * @param guard null if an inner wrapper guards the statement
   */
  static Object wrap(
      Statement target,
      Object[] creationArguments,
      Owner connectionResolver,
      @Nullable ConnectionGuard guard) {
    return Forwarding.proxyLike(
        target, new StatementHandler(target, creationArguments, connectionResolver, guard));
  }

  private static @Nullable String sqlIn(Object @Nullable [] arguments) {
    return arguments != null && arguments[0] instanceof String sql ? sql : null;
  }

  @Override
  public @Nullable Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
    String name = method.getName();
    Call call = () -> Forwarding.call(target, method, arguments);
    if (name.equals("getConnection")) {
      return connectionResolver.get(method.getReturnType(), call);
    }
    if (guard == null) {
      return call.run();
    }
    if (name.equals("addBatch") && arguments != null && arguments[0] instanceof String sql) {
      batch.add(sql);
    } else if (name.equals("clearBatch")) {
      batch.clear();
    } else if (name.equals("unwrap")) {
      return guard.exposeDriverObject(call);
    }
    Object result =
        name.startsWith("execute")
            ? guard.execute(target, takeSqlToExecute(arguments), call)
            : call.run();
    return isUpdatable && result instanceof ResultSet rows
        ? wrapUpdatable(rows, proxy, guard)
        : result;
  }

  private List<String> takeSqlToExecute(Object[] arguments) {
    String sql = sqlIn(arguments);
    sql = sql == null ? preparedSql : sql;
    if (sql != null) {
      return List.of(sql);
    }
    List<String> taken = batch;
    batch = new ArrayList<>();
    return taken;
  }

  private static Object wrapUpdatable(ResultSet rows, Object statement, ConnectionGuard guard) {
    return Forwarding.proxyLike(
        rows,
        (proxy, method, arguments) -> {
          Call call = () -> Forwarding.call(rows, method, arguments);
          return switch (method.getName()) {
            // These calls have no SQL text, so "update" stands in to classify them as changes.
            case "insertRow", "updateRow", "deleteRow" -> guard.execute(List.of("update"), call);
            case "getStatement" -> statement;
            default -> call.run();
          };
        });
  }
}
