/** Master election that is not tied to one coordination service: API, SPI and the core. */
@SuppressWarnings("module") // Our other modules are built later, so javac cannot find them.
module io.primacy.election {
  requires static transitive java.sql; // Only for stores in a database.
  requires static org.jspecify;

  exports io.primacy.election;
  exports io.primacy.election.spi;
  exports io.primacy.election.spi.embedded;
  exports io.primacy.election.spi.jdbc;
  exports io.primacy.election.internal to
      io.primacy.election.atomix,
      io.primacy.election.jdbc,
      io.primacy.election.kubernetes,
      io.primacy.election.mysql,
      io.primacy.election.postgres,
      io.primacy.election.raft,
      io.primacy.election.zookeeper,
      io.primacy.fence.jdbc,
      io.primacy.guice,
      io.primacy.spring,
      primacy.election.node,
      primacy.election.service,
      primacy.tck;

  uses io.primacy.election.spi.ElectionProvider;
}
