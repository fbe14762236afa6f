package io.primacy.spring.internal.annotations;

import io.primacy.spring.LeaderOnly;
import java.lang.reflect.Method;

/** A bean's method with the {@link LeaderOnly} annotation that applies to it. */
public record LeaderOnlyMethod(String bean, Method method, LeaderOnly annotation) {}
