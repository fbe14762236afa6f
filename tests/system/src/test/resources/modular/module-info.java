module app {
  requires io.primacy.election;
  requires java.net.http;
  requires java.sql;
  requires jdk.unsupported;
}
