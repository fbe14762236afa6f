/** Leader election that is not tied to one coordination service: API, SPI and the core. */
module io.primacy.election {
  requires static transitive java.sql; // Only the database stores need this module.
  requires static org.jspecify;

  exports io.primacy.election;
  exports io.primacy.election.spi;
  exports io.primacy.election.spi.embedded;
  exports io.primacy.election.spi.jdbc;
  // These packages are not API. The exports are unqualified because the stores need them, and a
  // qualified export cannot name a store that is on the class path.
  exports io.primacy.election.internal.admin;
  exports io.primacy.election.internal.stores;
  exports io.primacy.election.internal.text;
  exports io.primacy.election.spi.jdbc.internal;

  uses io.primacy.election.spi.ElectionProvider;
}
