package io.primacy.spring;

import java.lang.reflect.Method;

/** A bean's method with the {@link LeaderOnly} annotation that applies to it. */
record LeaderOnlyMethod(String bean, Method method, LeaderOnly annotation) {}
