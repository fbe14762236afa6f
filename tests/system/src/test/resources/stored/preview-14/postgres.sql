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
INSERT INTO primacy.record VALUES ('server', 0, '\x73797374656d2037373238353530313937383437323536383632206f6e2074696d656c696e6520310a3132372e302e302e313a3232343436206174203132372e302e302e313a32323434360a3132372e302e302e313a3232343436206174203132372e302e302e313a3232343436');
INSERT INTO primacy.record VALUES ('channel', 0, '\x66626465346230652d663365322d346234352d613134632d316636633463373338623230');
INSERT INTO primacy.record VALUES ('demo/sessions/n2', 52, '\x7072696d6163792f310a73657373696f6e20696e6361726e6174696f6e3d3220666c6f6f723d322072756e3d613638336665656363313566346634322073657175656e63653d3134206c656173653d353030306d732073746174653d6f70656e2061743d3137393934343333343036323420696e74657272757074696f6e733d36303a333030303a303a303a31353032302070726f636573733d3132303832406c6f63616c686f73742070726f636573732d72756e3d61363833666565636331356634663432207265636f766572733d61363833666565636331356634663432207377656570733d613638336665656363313566346634320a');
INSERT INTO primacy.record VALUES ('demo/elections/ledger', 51, '\x7072696d6163792f310a656c656374696f6e2065706f63683d3331207265626f726e3d306d730a686f6c646572206e6f64653d6e3120696e6361726e6174696f6e3d33206c656173653d353030306d730a63616e646964617465206e6f64653d6e3220696e6361726e6174696f6e3d32206c656173653d353030306d73207072696f726974793d313020656c696769626c653d74727565206172726976616c3d31206174747269627574652e7072696d6163792e636f6d6d616e643d72756e206174747269627574652e7261636b3d72370a63616e646964617465206e6f64653d6e3120696e6361726e6174696f6e3d33206c656173653d353030306d73207072696f726974793d313020656c696769626c653d74727565206172726976616c3d32206174747269627574652e7072696d6163792e636f6d6d616e643d72756e206174747269627574652e7261636b3d72370a707265666572206e6f64653d6e322062793d4a256333256236726720726561736f6e3d746573742532302533642532303130302532302532352532632532306f6b2533662061743d313739393434333333363230390a7072696f72697479206e6f64653d6e31207072696f726974793d35302062793d4a256333256236726720726561736f6e3d746573742532302533642532303130302532302532352532632532306f6b2533662061743d313739393434333333373436360a6c6966746564206b696e643d7061757365206e6f64653d2d2062793d4a256333256236726720726561736f6e3d746573742532302533642532303130302532302532352532632532306f6b2533662061743d313739393434333333393932300a616e737765722069643d62353337633530343231326630373236206f7574636f6d653d48414e4445445f4f5645520a616e737765722069643d31623930626335373065303261356634206f7574636f6d653d48414e4445445f4f5645520a616e737765722069643d61323038306632386566666463613830206f7574636f6d653d48414e4445445f4f5645520a7472616e736974696f6e20746f6b656e3d36206e6f64653d6e322066726f6d3d2d2063617573653d636c61696d2061743d31373939343433333234343736206761703d306d730a7472616e736974696f6e20746f6b656e3d3135206e6f64653d6e312066726f6d3d6e322063617573653d737465702d646f776e2061743d31373939343433333238333730206761703d336d732062793d4a256333256236726720726561736f6e3d746573742532302533642532303130302532302532352532632532306f6b2533660a7472616e736974696f6e20746f6b656e3d3233206e6f64653d6e322066726f6d3d6e312063617573653d737465702d646f776e2061743d31373939343433333331303139206761703d316d732062793d4a256333256236726720726561736f6e3d746573742532302533642532303130302532302532352532632532306f6b2533660a7472616e736974696f6e20746f6b656e3d3331206e6f64653d6e312066726f6d3d6e322063617573653d737465702d646f776e2061743d31373939343433333333343337206761703d306d732062793d4a256333256236726720726561736f6e3d746573742532302533642532303130302532302532352532632532306f6b2533660a776f726b20746f6b656e3d33312073746174653d6163746976650a706f6c69637920746f6b656e3d333120686f6c642d6f66663d306d73206d6f7665732d7065722d686f75723d310a');
INSERT INTO primacy.record VALUES ('demo/sessions/n1', 53, '\x7072696d6163792f310a73657373696f6e20696e6361726e6174696f6e3d3320666c6f6f723d332072756e3d366631303232643461333531386130372073657175656e63653d3134206c656173653d353030306d732073746174653d6f70656e2061743d3137393934343333343036333220696e74657272757074696f6e733d33303a333030303a303a303a31353031392070726f636573733d3132303831406c6f63616c686f73742070726f636573732d72756e3d36663130323264346133353138613037207265636f766572733d36663130323264346133353138613037207377656570733d366631303232643461333531386130370a');
INSERT INTO primacy.server VALUES (1, 7728550197847256862, 1, false);
INSERT INTO public.primacy_fence OVERRIDING SYSTEM VALUE VALUES ('ledger', 1, 9, 'n2', '1e89b522-8273-4951-b907-a27f4cb503da', '2027-01-08 21:22:23.513632+00');
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 0);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 1);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 2);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 3);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 4);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 5);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 6);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 7);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 8);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 9);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 10);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 11);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 12);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 13);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 14);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 15);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 16);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 17);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 18);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 19);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 20);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 21);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 22);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 23);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 24);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 25);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 26);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 27);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 28);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 29);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 30);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 31);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 32);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 33);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 34);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 35);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 36);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 37);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 38);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 39);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 40);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 41);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 42);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 43);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 44);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 45);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 46);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 47);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 48);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 49);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 50);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 51);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 52);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 53);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 54);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 55);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 56);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 57);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 58);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 59);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 60);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 61);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 62);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 63);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 64);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 65);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 66);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 67);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 68);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 69);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 70);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 71);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 72);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 73);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 74);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 75);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 76);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 77);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 78);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 79);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 80);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 81);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 82);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 83);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 84);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 85);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 86);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 87);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 88);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 89);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 90);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 91);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 92);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 93);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 94);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 95);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 96);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 97);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 98);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 99);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 100);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 101);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 102);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 103);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 104);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 105);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 106);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 107);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 108);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 109);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 110);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 111);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 112);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 113);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 114);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 115);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 116);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 117);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 118);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 119);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 120);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 121);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 122);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 123);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 124);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 125);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 126);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 127);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 128);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 129);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 130);
INSERT INTO public.primacy_fence_slot VALUES ('ledger', 131);
INSERT INTO public.primacy_fence_version VALUES (1, '2027-01-08 21:22:23.364902+00');
SELECT pg_catalog.setval('primacy.version', 53, true);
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
