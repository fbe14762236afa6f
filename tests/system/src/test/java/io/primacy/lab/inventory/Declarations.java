package io.primacy.lab.inventory;

import java.lang.annotation.Annotation;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Describes a type and its public and protected members as lines of the inventory. */
final class Declarations {

  private static final Pattern PACKAGES = Pattern.compile("\\b(?:[a-z]\\w*\\.)+(?=[A-Z])");

  /* The kind of a type already says that it has these. */
  private static final Set<Type> IMPLIED_PARENTS =
      Set.of(Object.class, Record.class, Annotation.class);

  private static final Set<String> METHODS_OF_OBJECT = Set.of("toString", "hashCode", "equals");

  private Declarations() {}

  static List<String> of(Class<?> type) throws IllegalAccessException {
    List<String> lines = new ArrayList<>(List.of(kind(type)));
    if (type.isRecord()) {
      lines.add(components(type));
    }
    parents(type).forEach(parent -> lines.add("is " + name(parent)));
    for (Field field : type.getDeclaredFields()) {
      if (isVisible(field.getModifiers())) {
        lines.add(field(field));
      }
    }
    for (Constructor<?> constructor : type.getDeclaredConstructors()) {
      if (isVisible(constructor.getModifiers())) {
        lines.add(signature(constructor, "new"));
      }
    }
    methods(type)
        .filter(method -> isVisible(method.getModifiers()) && !isImplied(method))
        .forEach(method -> lines.add(method(method)));
    return lines;
  }

  /* To users, the members of a package-private superclass belong to the class that they can see. */
  private static Optional<Class<?>> hiddenSuperclass(Class<?> type) {
    return Optional.<Class<?>>ofNullable(type.getSuperclass())
        .filter(parent -> !isVisible(parent.getModifiers()));
  }

  private static Stream<Method> methods(Class<?> type) {
    Stream<Method> own = Stream.of(type.getDeclaredMethods());
    return hiddenSuperclass(type)
        .map(parent -> Stream.concat(own.filter(method -> !method.isBridge()), methods(parent)))
        .orElse(own);
  }

  static boolean isVisible(int modifiers) {
    return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
  }

  private static String kind(Class<?> type) {
    // The released inventory lists generic records as final classes.
    if (type.isRecord() && type.getTypeParameters().length == 0) {
      return "record";
    } else if (type.isEnum()) {
      return "enum";
    } else if (type.isAnnotation()) {
      return "annotation";
    } else if (type.isInterface()) {
      return "interface";
    }
    return modifiers(type.getModifiers(), Modifier.ABSTRACT, Modifier.FINAL) + "class";
  }

  /* One line for all, because a record pattern breaks if any is added, removed or moved. */
  private static String components(Class<?> record) {
    return Stream.of(record.getRecordComponents())
        .map(component -> name(component.getGenericType()) + " " + component.getName())
        .collect(Collectors.joining(",", "components (", ")"));
  }

  private static Stream<Type> parents(Class<?> type) {
    return Stream.concat(
            hiddenSuperclass(type)
                .map(Declarations::parents)
                .orElseGet(
                    () -> Stream.ofNullable(type.isEnum() ? null : type.getGenericSuperclass())),
            Stream.of(type.getGenericInterfaces()))
        .filter(parent -> !IMPLIED_PARENTS.contains(parent));
  }

  private static boolean isImplied(Method method) {
    return METHODS_OF_OBJECT.contains(method.getName())
        || (method.getDeclaringClass().isEnum() && method.getName().equals("values"));
  }

  private static String method(Method method) {
    String head = name(method.getGenericReturnType()) + " " + method.getName();
    String line = signature(method, head);
    // Like a constant, a factory method is listed without its own type.
    String factory = "static " + name(method.getDeclaringClass()) + " ";
    boolean isFactory = line.startsWith(factory) && !line.substring(factory.length()).contains(" ");
    return isFactory ? line.substring(factory.length()) : line;
  }

  private static String field(Field field) throws IllegalAccessException {
    int modifiers = field.getModifiers();
    boolean isStatic = Modifier.isStatic(modifiers);
    if (isStatic && field.getGenericType() == field.getDeclaringClass()) {
      return field.getName(); // For example a constant of an enum.
    }
    String declaration =
        modifiers(modifiers, Modifier.PROTECTED, Modifier.STATIC)
            + name(field.getGenericType())
            + " "
            + field.getName();
    // The compiler copies such a value into the applications that use it.
    boolean isConstant =
        isStatic
            && Modifier.isFinal(modifiers)
            && (field.getType().isPrimitive() || field.getType() == String.class);
    if (!isConstant) {
      return declaration;
    }
    field.setAccessible(true);
    return declaration + " = " + literal(field.get(null));
  }

  private static String literal(Object value) {
    if (value instanceof String text) {
      return '"' + text.replace(", ", ",") + '"';
    }
    return value instanceof Long ? value + "l" : value.toString();
  }

  private static String signature(Executable member, String head) {
    String parameters = names(member.getGenericParameterTypes());
    if (member.isVarArgs()) {
      parameters = parameters.replaceFirst("\\[]$", "...");
    }
    String exceptions = names(member.getGenericExceptionTypes());
    return modifiers(
            member.getModifiers(),
            Modifier.ABSTRACT,
            Modifier.FINAL,
            Modifier.PROTECTED,
            Modifier.STATIC)
        + typeParameters(member)
        + (head + "(" + parameters + ")")
        + (exceptions.isEmpty() ? "" : " throws " + exceptions);
  }

  private static String typeParameters(Executable member) {
    StringJoiner list = new StringJoiner(",", "<", "> ").setEmptyValue("");
    for (TypeVariable<?> variable : member.getTypeParameters()) {
      String bounds =
          Stream.of(variable.getBounds())
              .map(Declarations::name)
              .collect(Collectors.joining(" & "));
      list.add(variable.getName() + (bounds.equals("Object") ? "" : " extends " + bounds));
    }
    return list.toString();
  }

  /** Those of the listed modifiers that are present, in this order, each followed by a space. */
  private static String modifiers(int present, int... listed) {
    return IntStream.of(listed)
        .filter(modifier -> (present & modifier) != 0)
        .mapToObj(modifier -> Modifier.toString(modifier) + " ")
        .collect(Collectors.joining());
  }

  private static String names(Type[] types) {
    return Stream.of(types).map(Declarations::name).collect(Collectors.joining(","));
  }

  /* The names of all types are unambiguous without their packages. */
  private static String name(Type type) {
    String full = type.getTypeName().replace('$', '.').replace(", ", ",");
    return PACKAGES.matcher(full).replaceAll("");
  }
}
