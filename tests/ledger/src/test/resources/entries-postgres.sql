-- The table of DatabaseFailoverTest. The manual's component inserts only a token.
create table entry (
  position bigint generated always as identity,
  at_millis bigint not null default extract(epoch from clock_timestamp()) * 1000,
  worker text not null default 'component',
  node text not null default '', -- Only the users of locks set it.
  shard text not null default '',
  flow text unique,
  token bigint not null,
  is_booking boolean not null default true -- False for an unfinished flow, and for a former leader's write.
);
