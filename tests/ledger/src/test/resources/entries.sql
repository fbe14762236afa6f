-- The table of DatabaseFailoverTest. The manual's component inserts only a token.
create table entry (
  position bigint generated always as identity,
  at timestamptz not null default clock_timestamp(),
  worker text not null default 'component',
  node text not null default split_part(current_setting('application_name'), '/', 2),
  shard text not null default '',
  flow text unique,
  token bigint not null,
  is_booking boolean not null default true -- False for an unfinished flow, and for a former leader's write.
);

-- Each shard must book, and so must each node that takes locks.
create view booking as
  select at, worker, case worker when 'locks' then node else shard end as part from entry where is_booking;
