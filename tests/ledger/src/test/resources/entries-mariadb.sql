-- The same as entries-postgres.sql.
create table entry (
  position serial,
  at_millis bigint not null default (unix_timestamp(now(3)) * 1000),
  worker varchar(20) not null default 'component',
  node varchar(20) not null default '',
  shard varchar(50) not null default '',
  flow varchar(100) unique,
  token bigint not null,
  is_booking boolean not null default true
);
