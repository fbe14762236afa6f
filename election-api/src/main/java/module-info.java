/** Master election that is not tied to one coordination service: API, SPI and the core. */
@SuppressWarnings("module") // The starter is built later, so javac cannot find it.
module io.primacy.election {
  requires static transitive java.sql; // Only for stores in a database.
  requires static org.jspecify;

  exports io.primacy.election;
  exports io.primacy.election.spi;
  exports io.primacy.election.spi.embedded;
  exports io.primacy.election.spi.jdbc;
  exports io.primacy.election.internal to
      io.primacy.spring,
      primacy.election.service;

  uses io.primacy.election.spi.ElectionProvider;
}
