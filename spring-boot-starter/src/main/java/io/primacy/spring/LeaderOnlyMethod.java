package io.primacy.spring;

import java.lang.reflect.Method;

/** A method with the annotation. */
record LeaderOnlyMethod(String bean, Method method, LeaderOnly annotation) {}
