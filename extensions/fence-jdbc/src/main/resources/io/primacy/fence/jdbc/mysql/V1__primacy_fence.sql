-- The highest fencing token that was seen of each election, for MySQL and MariaDB.
-- JdbcFence.migrate applies this, or Flyway or Liquibase do.
create table if not exists primacy_fence (
  election varchar(120) character set utf8mb4 collate utf8mb4_bin not null primary key,
  token bigint not null comment 'Of the last leader that entered; 0 before the first',
  node varchar(120) character set utf8mb4 collate utf8mb4_bin not null,
  process char(36) character set ascii collate ascii_bin not null comment 'Names the locks of its transactions',
  since timestamp(6) not null default current_timestamp(6)
) engine = InnoDB comment = 'The highest fencing token of each election; never lower or delete one';
