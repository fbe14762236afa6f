package io.primacy.spring.internal.annotations;

import io.primacy.spring.internal.annotations.ThisFlow.Invocation;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.MethodModel;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.lang.invoke.MethodType;
import java.lang.reflect.AccessFlag;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.aop.support.AopUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Reads a bean's class files to find the methods that one of its methods calls on {@code this}. The
 * search continues in code that other beans cannot call: private methods, lambdas, anonymous
 * classes and overridden methods. A class that cannot be read counts as making no calls.
 */
final class CallsOnThis {

  private final Class<?> bean;
  private final Map<ClassDesc, Optional<ClassModel>> classes = new HashMap<>();

  CallsOnThis(Class<?> bean) {
    this.bean = bean;
  }

  Set<Method> from(Method caller) {
    Search search = new Search();
    try {
      ClassDesc owner = ClassDesc.ofDescriptor(caller.getDeclaringClass().descriptorString());
      declared(owner, caller.getName(), typeOf(caller))
          .ifPresent(method -> search.scan(method, Set.of(0)));
    } catch (IllegalArgumentException | IllegalStateException | LinkageError _) {
      // The class file is newer than this Java, is malformed, or uses a missing class.
    }
    return search.found;
  }

  private final class Search {

    private final Set<Method> found = new LinkedHashSet<>();
    private final Set<Invocation> followed = new HashSet<>();

    /**
     * @param self the local variables that hold the bean when the method begins
     */
    void scan(MethodModel method, Set<Integer> self) {
      for (Invocation call : ThisFlow.invocations(method, self)) {
        if (followed.add(call)) {
          follow(call);
        }
      }
    }

    private void follow(Invocation call) {
      if (call.name().equals(ConstantDescs.INIT_NAME)) {
        // In Java, the first argument of an anonymous class's constructor is the outer instance.
        read(call.owner())
            .filter(type -> type.findAttribute(Attributes.enclosingMethod()).isPresent())
            .filter(_ -> call.self().contains(1))
            .ifPresent(type -> type.methods().forEach(method -> scan(method, Set.of())));
        return;
      }
      Optional<MethodModel> helper =
          declared(call.owner(), call.name(), call.type()).filter(CallsOnThis::isHelper);
      if (helper.isPresent()) {
        scan(helper.get(), call.self());
      } else if (call.isOnThis()) {
        inherited(call).ifPresent(method -> note(method, call));
      }
    }

    private void note(Method method, Invocation call) {
      Method effective = AopUtils.getMostSpecificMethod(method, bean);
      found.add(effective);
      if (call.kind() == Invocation.Kind.SPECIAL && !effective.equals(method)) {
        // Only super.method() reaches the overridden code.
        ClassDesc owner = ClassDesc.ofDescriptor(method.getDeclaringClass().descriptorString());
        declared(owner, call.name(), call.type()).ifPresent(code -> scan(code, call.self()));
      }
    }
  }

  /* Compilers turn lambdas, and Kotlin's default arguments, into synthetic methods. */
  private static boolean isHelper(MethodModel method) {
    return method.flags().has(AccessFlag.PRIVATE)
        || (method.flags().has(AccessFlag.SYNTHETIC) && !method.flags().has(AccessFlag.BRIDGE));
  }

  /** Returns the method that a call names, which its owner may inherit. */
  private Optional<Method> inherited(Invocation call) {
    return supertypes(bean)
        .filter(type -> type.descriptorString().equals(call.owner().descriptorString()))
        .limit(1)
        .flatMap(CallsOnThis::supertypes)
        .flatMap(type -> Arrays.stream(ReflectionUtils.getDeclaredMethods(type)))
        .filter(method -> !Modifier.isPrivate(method.getModifiers()))
        .filter(
            method -> method.getName().equals(call.name()) && typeOf(method).equals(call.type()))
        .findFirst();
  }

  private static Stream<Class<?>> supertypes(Class<?> type) {
    Stream<Class<?>> direct =
        Stream.concat(Stream.ofNullable(type.getSuperclass()), Arrays.stream(type.getInterfaces()));
    return Stream.concat(Stream.of(type), direct.flatMap(CallsOnThis::supertypes));
  }

  private static MethodTypeDesc typeOf(Method method) {
    return MethodTypeDesc.ofDescriptor(
        MethodType.methodType(method.getReturnType(), method.getParameterTypes())
            .descriptorString());
  }

  private Optional<MethodModel> declared(ClassDesc owner, String name, MethodTypeDesc type) {
    return read(owner).stream()
        .flatMap(model -> model.methods().stream())
        .filter(method ->
            method.methodName().equalsString(name) && method.methodTypeSymbol().equals(type))
        .findFirst();
  }

  private Optional<ClassModel> read(ClassDesc type) {
    return classes.computeIfAbsent(type, this::parse);
  }

  private Optional<ClassModel> parse(ClassDesc type) {
    if (!type.isClassOrInterface() || type.packageName().startsWith("java.")) {
      return Optional.empty();
    }
    String descriptor = type.descriptorString(); // Such as Lcom/example/Payouts;
    String file = "/" + descriptor.substring(1, descriptor.length() - 1) + ".class";
    try (InputStream bytes = bean.getResourceAsStream(file)) {
      return bytes == null
          ? Optional.empty()
          : Optional.of(ClassFile.of().parse(bytes.readAllBytes()));
    } catch (IOException _) {
      return Optional.empty();
    }
  }
}
