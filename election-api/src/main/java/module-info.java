/** Leader election that is not tied to one coordination service: API, SPI and the core. */
module io.primacy.election {
  requires static transitive java.sql; // Only for stores in a database.
  requires static org.jspecify;

  exports io.primacy.election;
  exports io.primacy.election.spi;
  exports io.primacy.election.spi.embedded;
  exports io.primacy.election.spi.jdbc;
  // Not API. The stores need it on the class path, which a qualified export cannot name.
  exports io.primacy.election.internal;

  uses io.primacy.election.spi.ElectionProvider;
}
