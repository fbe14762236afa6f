package io.primacy.testing;

import java.lang.reflect.Field;

/** Reaches private fields, to put an object into a state that only a race or a fault leads to. */
public final class Fields {

  private Fields() {}

  public static <T> T get(Object owner, String name, Class<T> type)
      throws ReflectiveOperationException {
    return type.cast(field(owner, name).get(owner));
  }

  public static void set(Object owner, String name, Object value)
      throws ReflectiveOperationException {
    field(owner, name).set(owner, value);
  }

  private static Field field(Object owner, String name) throws NoSuchFieldException {
    Field field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }
}
