package io.primacy.fence.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.Leadership;
import java.lang.reflect.GenericDeclaration;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** In a null-marked package, Kotlin lets a lambda return null only if the type's bound says so. */
class NullableResultsTest {

  static List<GenericDeclaration> declarations() throws NoSuchMethodException {
    return List.of(
        Leadership.class.getMethod("whileHeld", Callable.class),
        FenceEntry.Work.class,
        FenceEntry.class.getMethod("transact", FenceEntry.Work.class),
        LockEntry.class.getMethod("transact", FenceEntry.Work.class));
  }

  @ParameterizedTest
  @MethodSource("declarations")
  void theResultMayBeNull(GenericDeclaration declaration) {
    assertThat(declaration.getTypeParameters()[0].getAnnotatedBounds())
        .singleElement()
        .matches(bound -> bound.isAnnotationPresent(Nullable.class), "is nullable");
  }
}
