-- What the ledger test adds to the example's schema.

-- These constraints would stop a wrong booking before the test could see it.
alter table booking drop constraint booking_reference_key, drop constraint booking_journal_fkey;
create index on booking (reference);

-- The order in which journals and bookings commit. Deferred triggers run as part of the commit.
create table commit_order (
  position bigint generated always as identity,
  at time not null default clock_timestamp(),
  instance text not null default current_setting('application_name'),
  journal bigint not null,
  reference text -- Null for the opening of a journal.
);

create function note_commit() returns trigger language plpgsql as $$
begin
  if tg_table_name = 'journal' then
    insert into commit_order (journal) values (new.id);
  else
    insert into commit_order (journal, reference) values (new.journal, new.reference);
  end if;
  return null;
end $$;

create constraint trigger note_commit after insert on journal initially deferred for each row execute function note_commit();
create constraint trigger note_commit after insert on booking initially deferred for each row execute function note_commit();

-- Slow writes keep transactions open when a fault strikes, and cost no CPU time.
create function slow_write() returns trigger language plpgsql as $$
begin
  perform pg_sleep(tg_argv[0]::float);
  return new;
end $$;

create trigger slow_write before insert on journal for each row execute function slow_write(0.5);
create trigger slow_write before insert on booking for each row execute function slow_write(0.1);
create trigger slow_write before insert on transfer for each row execute function slow_write(0.1);
-- Hibernate sends this update with the commit, after the last check of the lease. Only the fence stops a leader that freezes here.
create trigger slow_write before update of paid on invoice for each row execute function slow_write(0.2);
