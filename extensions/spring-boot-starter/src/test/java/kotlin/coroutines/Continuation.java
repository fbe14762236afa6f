package kotlin.coroutines;

/** Stands in for Kotlin's type: the last parameter of each compiled {@code suspend fun}. */
public interface Continuation<T> {}
