-- token 3
CREATE SCHEMA primacy;
CREATE FUNCTION public.primacy_fence_revoke_slots() RETURNS trigger
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $_$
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
    end $_$;
CREATE TABLE primacy.record (
    path text NOT NULL,
    version bigint NOT NULL,
    value bytea NOT NULL
)
WITH (fillfactor='50');
CREATE TABLE primacy.server (
    format integer NOT NULL,
    system bigint NOT NULL,
    timeline bigint NOT NULL,
    replicated boolean NOT NULL
);
CREATE SEQUENCE primacy.version
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1;
CREATE TABLE public.primacy_fence (
    election character varying(120) NOT NULL,
    lock_id integer NOT NULL,
    token bigint NOT NULL,
    node character varying(120) NOT NULL,
    process uuid NOT NULL,
    since timestamp with time zone NOT NULL,
    CONSTRAINT primacy_fence_token_check CHECK ((token >= 0))
);
COMMENT ON TABLE public.primacy_fence IS 'The highest fencing token of each election; never lower or delete one';
COMMENT ON COLUMN public.primacy_fence.lock_id IS 'Names the lock that transactions hold (pg_locks.objid)';
COMMENT ON COLUMN public.primacy_fence.token IS 'Of the last leader that entered; 0 before the first';
ALTER TABLE public.primacy_fence ALTER COLUMN lock_id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME public.primacy_fence_lock_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
CREATE TABLE public.primacy_fence_slot (
    election character varying(120) NOT NULL,
    slot integer NOT NULL
);
COMMENT ON TABLE public.primacy_fence_slot IS 'Rows that guarded transactions lock instead of the row in primacy_fence';
CREATE TABLE public.primacy_fence_version (
    version integer NOT NULL,
    applied timestamp with time zone DEFAULT now() NOT NULL
);
INSERT INTO primacy.record VALUES ('server', 0, '\x73797374656d2037373238353531313234343339393930303035206f6e2074696d656c696e6520310a3132372e302e302e313a3235303630206174203132372e302e302e313a32353036300a3132372e302e302e313a3235303630206174203132372e302e302e313a3235303630');
INSERT INTO primacy.record VALUES ('channel', 0, '\x62393062383538612d363036622d346661332d393866652d376530353136666235363436');
INSERT INTO primacy.record VALUES ('demo/sessions/n1', 2, '\x7072696d6163792f310a73657373696f6e20696e6361726e6174696f6e3d3220666c6f6f723d322072756e3d393030656538656538373232373364382073657175656e63653d31206c656173653d353030306d732073746174653d6f70656e2061743d313739393434333533363833352070726f636573733d3230323332406c6f63616c686f73742070726f636573732d72756e3d39303065653865653837323237336438207265636f766572733d393030656538656538373232373364380a');
INSERT INTO primacy.record VALUES ('demo/locks/coins.57', 6, '\x7072696d6163792f310a6c6f636b206b65793d4d2563332562636e7a652532302533642532303432206e6f64653d6e312073657373696f6e3d32206c656173653d353030306d7320726571756573743d3120746f6b656e3d342061743d31373939343433353336373237206f776e65723d666c6f77253230343731310a');
INSERT INTO primacy.record VALUES ('demo/sessions/n2', 8, '\x7072696d6163792f310a73657373696f6e20696e6361726e6174696f6e3d3820666c6f6f723d382072756e3d3335663861656232383931346363302073657175656e63653d31206c656173653d353030306d732073746174653d6f70656e2061743d313739393434333533373139322070726f636573733d3230323332406c6f63616c686f73742070726f636573732d72756e3d333566386165623238393134636330207265636f766572733d3335663861656232383931346363300a');
INSERT INTO primacy.record VALUES ('demo/locks/coins.1', 10, '\x7072696d6163792f310a6c6f636b206b65793d636f696e2d3137206e6f64653d6e312073657373696f6e3d32206c656173653d353030306d7320726571756573743d3120746f6b656e3d332061743d31373939343433353336373237206f776e65723d666c6f77253230343731310a6c6f636b206b65793d636f696e2d3137206e6f64653d6e322073657373696f6e3d38206c656173653d353030306d7320726571756573743d3120746f6b656e3d352061743d31373939343433353337313535206f776e65723d666c6f77253230343731320a');
INSERT INTO primacy.server VALUES (1, 7728551124439990005, 1, false);
INSERT INTO public.primacy_fence OVERRIDING SYSTEM VALUE VALUES ('locks:demo/n1', 1, 4, 'n1', '13e5cc92-5e1b-4fc8-923f-e7fa58d32879', '2027-01-08 21:25:37.082109+00');
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 0);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 1);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 2);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 3);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 4);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 5);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 6);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 7);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 8);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 9);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 10);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 11);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 12);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 13);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 14);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 15);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 16);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 17);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 18);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 19);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 20);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 21);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 22);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 23);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 24);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 25);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 26);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 27);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 28);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 29);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 30);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 31);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 32);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 33);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 34);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 35);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 36);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 37);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 38);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 39);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 40);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 41);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 42);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 43);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 44);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 45);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 46);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 47);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 48);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 49);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 50);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 51);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 52);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 53);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 54);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 55);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 56);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 57);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 58);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 59);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 60);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 61);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 62);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 63);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 64);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 65);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 66);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 67);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 68);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 69);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 70);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 71);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 72);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 73);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 74);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 75);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 76);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 77);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 78);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 79);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 80);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 81);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 82);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 83);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 84);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 85);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 86);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 87);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 88);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 89);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 90);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 91);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 92);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 93);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 94);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 95);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 96);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 97);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 98);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 99);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 100);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 101);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 102);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 103);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 104);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 105);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 106);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 107);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 108);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 109);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 110);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 111);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 112);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 113);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 114);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 115);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 116);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 117);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 118);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 119);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 120);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 121);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 122);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 123);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 124);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 125);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 126);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 127);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 128);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 129);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 130);
INSERT INTO public.primacy_fence_slot VALUES ('locks:demo/n1', 131);
INSERT INTO public.primacy_fence_version VALUES (1, '2027-01-08 21:25:36.959193+00');
SELECT pg_catalog.setval('primacy.version', 10, true);
SELECT pg_catalog.setval('public.primacy_fence_lock_id_seq', 2, true);
ALTER TABLE ONLY primacy.record
    ADD CONSTRAINT record_pkey PRIMARY KEY (path);
ALTER TABLE ONLY primacy.server
    ADD CONSTRAINT server_pkey PRIMARY KEY (format);
ALTER TABLE ONLY public.primacy_fence
    ADD CONSTRAINT primacy_fence_lock_id_key UNIQUE (lock_id);
ALTER TABLE ONLY public.primacy_fence
    ADD CONSTRAINT primacy_fence_pkey PRIMARY KEY (election);
ALTER TABLE ONLY public.primacy_fence_slot
    ADD CONSTRAINT primacy_fence_slot_pkey PRIMARY KEY (election, slot);
ALTER TABLE ONLY public.primacy_fence_version
    ADD CONSTRAINT primacy_fence_version_pkey PRIMARY KEY (version);
CREATE TRIGGER primacy_fence_revoke_slots AFTER DELETE OR UPDATE ON public.primacy_fence FOR EACH ROW EXECUTE FUNCTION public.primacy_fence_revoke_slots();
ALTER TABLE public.primacy_fence ENABLE ALWAYS TRIGGER primacy_fence_revoke_slots;
