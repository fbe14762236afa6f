package io.primacy.election.kubernetes.internal;

import tools.jackson.databind.ObjectMapper;

/** Holds the one JSON mapper of this store, because a mapper is expensive to create. */
public final class Json {

  public static final ObjectMapper MAPPER = new ObjectMapper();

  private Json() {}
}
