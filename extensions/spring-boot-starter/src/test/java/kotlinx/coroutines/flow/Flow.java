package kotlinx.coroutines.flow;

/** Stands in for Kotlin's type, so that the build needs no Kotlin compiler. */
public interface Flow<T> {}
