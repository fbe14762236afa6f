package io.primacy.election.node.operate;

/** How serious a finding of {@code doctor} is. */
enum Verdict {
  GOOD("green"),
  NOTE("yellow"),
  BAD("red");

  final String colour;

  Verdict(String colour) {
    this.colour = colour;
  }
}
