package io.primacy.election.atomix;

/** The term and the last entry of a voter. */
record LogPosition(long term, long index) {

  /** The subject of the request with which a voter asks another one for its position. */
  static final String SUBJECT = "primacy-how-far";

  static LogPosition parse(String text) {
    String[] parts = text.strip().split(" ", -1);
    return new LogPosition(Long.parseLong(parts[0]), Long.parseLong(parts[1]));
  }

  LogPosition max(LogPosition other) {
    return new LogPosition(Math.max(term, other.term), Math.max(index, other.index));
  }

  @Override
  public String toString() {
    return term + " " + index;
  }
}
