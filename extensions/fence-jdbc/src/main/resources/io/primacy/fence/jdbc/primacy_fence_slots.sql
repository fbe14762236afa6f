-- Lets each guarded transaction lock a row of its own, so that the fence creates no MultiXacts.
-- For PostgreSQL 10 and later. JdbcFence.migrate applies this if its role owns primacy_fence.
-- Otherwise, run it as the owner after V1__primacy_fence.sql, or add it to your migrations.
-- It is idempotent, and safe to run while nodes of any version are running.
do $script$
declare
  fence pg_class;
  home text;
  writer text;
begin
  -- Serializes runs of this script. The lock delays new leaders, but not a leader's transactions.
  lock table primacy_fence in share row exclusive mode;
  select * into fence from pg_class where oid = 'primacy_fence'::regclass;
  home := fence.relnamespace::regnamespace::text;

  execute format($$
    create table if not exists %1$s.primacy_fence_slot (
      election varchar(120),
      slot integer,
      primary key (election, slot)
    );
    comment on table %1$s.primacy_fence_slot is
      'Rows that guarded transactions lock instead of the row in primacy_fence';

    -- Runs as the owner, so that a new leader needs privileges only on primacy_fence.
    create or replace function %1$s.primacy_fence_revoke_slots() returns trigger
    language plpgsql security definer set search_path = pg_catalog, pg_temp as $function$
    declare
      -- The body does not name the schema, which can be renamed.
      slots text := quote_ident(tg_table_schema) || '.primacy_fence_slot';
    begin
      if not exists (
        select from pg_class c, pg_trigger t, pg_proc p
        where c.oid = tg_relid and c.relname = 'primacy_fence' and t.tgrelid = c.oid
          and t.tgname = tg_name and p.oid = t.tgfoid and p.pronamespace = c.relnamespace
      ) then
        raise exception 'primacy_fence_revoke_slots is only for the table primacy_fence';
      end if;
      -- The free slots go first, so that new transactions cannot take one after the other.
      execute 'delete from ' || slots || ' where election = $1 and slot = any (array('
        || 'select slot from ' || slots || ' where election = $1 for update skip locked))'
        using old.election;
      execute 'delete from ' || slots || ' where election = $1' using old.election;
      return null;
    end $function$;
    revoke all on function %1$s.primacy_fence_revoke_slots() from public;
    alter function %1$s.primacy_fence_revoke_slots() owner to %2$s
  $$, home, fence.relowner::regrole);

  -- Changes the owner only if necessary, because that waits for all transactions that hold a slot.
  if fence.relowner <> (
    select relowner from pg_class where oid = (home || '.primacy_fence_slot')::regclass
  ) then
    execute format('alter table %s.primacy_fence_slot owner to %s', home, fence.relowner::regrole);
  end if;

  if not exists (
    select from pg_trigger where tgrelid = fence.oid and tgname = 'primacy_fence_revoke_slots'
  ) then
    execute format(
      'create trigger primacy_fence_revoke_slots after update or delete on primacy_fence'
        || ' for each row execute procedure %s.primacy_fence_revoke_slots()', home);
  end if;
  -- The trigger must fire even in a session with session_replication_role = replica.
  alter table primacy_fence enable always trigger primacy_fence_revoke_slots;

  for writer in
    select case when grantee = 0 then 'public' else grantee::regrole::text end
    from aclexplode(fence.relacl) where privilege_type = 'UPDATE'
  loop
    execute format('grant select, insert, update on %s.primacy_fence_slot to %s', home, writer);
  end loop;
end $script$;
