/*
 * The election protocol of docs/internals/architecture.md, for an exhaustive search with Spin. README.md lists the
 * simplifications. ./check runs the search, and repeats it without each safety check (-DNO_...).
 * The comment beside each NO_... describes the behaviour without the check.
 *
 * Versions, incarnations and tokens grow without limit. The number of states is finite nevertheless, because
 * the model contains only the results of comparisons:
 *   - A pending write exists only while its record has the expected version.
 *   - The election record names the present incarnation of a node, or none. An earlier incarnation is proven
 *     gone, which has the same effect as none.
 *   - The token in the record is below, equal to or above the highest granted one.
 *   - The time for which a node has seen a version is at most the age of this version.
 * Time passes in ticks, for all nodes at once. All other steps take no time and can happen at any moment.
 */
#define NODES 3
#define NOBODY NODES
#ifndef LEASE
#define LEASE 2 /* ticks */
#endif

/* The session record of each node. */
bool open[NODES];
byte unchanged[NODES]; /* for how many ticks it has been open at this version, at most LEASE */

/* The process of each node, and its last write to its session record. */
#define OPENING 1 /* pending: a new incarnation */
#define RENEWAL 2 /* pending */
#define WRITTEN 3 /* took effect, but the process has no answer yet */
byte asked[NODES];
byte age[NODES];   /* ticks since this write was sent */
byte left[NODES];  /* remaining ticks of the lease, as the process knows it; 0: no session */
bool leads[NODES];

/*
 * With CHANGING, node 0 chooses a lease for each write, as with timing.lease = auto. All others have the longest one.
 * A shorter one ends no earlier than any lease in an earlier write of this process.
 */
#if defined(NO_PROMISE) || defined(NO_OWN_LEASE)
#define CHANGING
#endif
#ifdef CHANGING
bool shorter;         /* what it chooses next */
byte written = LEASE; /* in its session record */
byte latest = LEASE;  /* in its last write */
byte promised;        /* ticks until the latest end of a lease in its writes */
#define PRESENT(node) (node == 0 -> written : LEASE)
#ifdef NO_PROMISE /* a shorter lease is written at once */
#define SHORTEST(least) 1
#else
#define SHORTEST(least) (least -> least : 1)
#endif
#ifdef NO_OWN_LEASE /* a confirmed renewal counts for the longest lease */
#define CONFIRMED LEASE
#else
#define CONFIRMED (_pid == 0 -> latest : LEASE)
#endif
#define CHOOSE \
  latest = (_pid == 0 -> (shorter -> SHORTEST(promised) : LEASE) : latest); \
  promised = (_pid == 0 && latest > promised -> latest : promised)
#define EFFECT written = (_pid == 0 -> latest : written)
/* Of an unknown write, which was sent after all that this process relies on. */
#define RELIED (asked[0] == WRITTEN && latest > age[0] + left[0] -> latest - age[0] : left[0])
#define LATE_EFFECT written = (_pid == 0 -> (shorter -> SHORTEST(RELIED) : LEASE) : written)
#define DIES promised = (_pid == 0 -> 0 : promised)
#else
#define PRESENT(node) LEASE
#define CONFIRMED LEASE
#define CHOOSE skip
#define EFFECT skip
#define LATE_EFFECT skip
#define DIES skip
#endif

/* The election record. */
#define BELOW 0
#define EQUAL 1
#define ABOVE 2
bool exists = true;
byte holder = NOBODY;
bool spent;       /* the holder has led with this token, or has given it up */
byte token = EQUAL;
bool sent[NODES]; /* a pending write names this node: a claim, or a handover to it */
bool sentLate;    /* a pending write names an incarnation that has ended */

/* With OLD_RECORDS, somebody writes back old copies of it. */
#ifdef NO_VERSION_TOKEN /* the next token follows the one in the record, not its version */
#define OLD_RECORDS
#endif

/* After an operator deleted the election record. */
byte unheard;      /* ticks until each process has noticed it */
byte stale[NODES]; /* FRESH or OUTDONE: an old version names this node, which has never led with it */
#define FRESH 1    /* its token is still above all granted ones */
#define OUTDONE 2
byte reborn;       /* ticks until the re-created record may be claimed */

byte k = NODES; /* the counter of loops; they end with this value */

#ifdef NO_WAIT /* another node closes a session one tick too early */
#define PATIENCE (PRESENT(_pid) - 1)
#else
#define PATIENCE PRESENT(_pid)
#endif
#ifdef NO_PROOF /* a missing or earlier session counts as proof that the leader is gone */
#define GONE true /* A stale read can show no session, or an earlier one. */
#else
#define GONE !open[holder]
#endif
#ifdef NO_CONFIRMATION /* a new leader leads although its session has expired */
#define IN_TIME true
#else
#define IN_TIME left[_pid] > 0
#endif
#ifdef NO_STOP /* a leader hands over while its work is still running */
#define STOPPED true
#else
#define STOPPED !leads[_pid]
#endif
#ifdef NO_SPENT /* a node leads again with a token that it has given up */
#define SPEND skip
#else
#define SPEND spent = true
#endif

/* The session record has a new version: a write that expects another one fails. */
inline sessionWritten(node, nowOpen) {
  open[node] = nowOpen;
  unchanged[node] = 0;
  if
  :: asked[node] == OPENING || asked[node] == RENEWAL -> asked[node] = 0; age[node] = 0
  :: else
  fi
}

inline renewed(node) {
#ifdef NO_FENCE_VERSION /* a session is closed without a check of its version */
  skip /* A node that still reads an earlier version can close the session. */
#else
  sessionWritten(node, true)
#endif
}

/* The election record has a new version, or none. */
inline electionWritten(named) {
  if /* A holder that has not led yet can still read the previous version. */
  :: holder != NOBODY && !spent && (left[holder] || asked[holder] == WRITTEN) ->
     stale[holder] = (token == ABOVE -> FRESH : OUTDONE)
  :: else
  fi;
#ifndef NO_ELECTION_VERSION /* the election record is written without a check of its version */
  for (k : 0 .. NODES - 1) { sent[k] = false }
  sentLate = false;
#endif
  holder = named;
  spent = false;
  reborn = 0
}

/* A new holder, with the next token. */
inline transferred(named) {
  electionWritten(named);
#ifndef NO_NEXT_TOKEN /* a new leader keeps the token */
#if defined(NO_FLOOR) || defined(NO_VERSION_TOKEN)
  token = (token == BELOW -> BELOW : ABOVE)
#else
  token = ABOVE /* It is above the version, and so above all earlier ones, whatever the record says. */
#endif
#endif
}

inline lead(node) {
  for (k : 0 .. NODES - 1) {
    assert(!leads[k]); /* Never two leaders. */
    stale[k] = (stale[k] -> OUTDONE : 0)
  }
  leads[node] = true
}

#define HANDOVER(to) \
  :: d_step { holder == _pid && left[_pid] > 0 && STOPPED && open[to] -> SPEND; sent[to] = true }

active [NODES] proctype node() {
  do
  /* The session. Its deadline counts from the moment when the last confirmed write was sent. */
  :: d_step { left[_pid] == 0 && !asked[_pid] && !leads[_pid] -> CHOOSE; asked[_pid] = OPENING }
  :: d_step { left[_pid] > 0 && !asked[_pid] && open[_pid] -> CHOOSE; asked[_pid] = RENEWAL;
#ifdef NO_READ_BACK /* the deadline is extended when a renewal is sent */
       left[_pid] = LEASE /* Although the outcome is unknown. */
#endif
     }
  :: d_step { asked[_pid] == OPENING ->
       asked[_pid] = WRITTEN;
       EFFECT;
       sessionWritten(_pid, true);
       holder = (holder == _pid -> NOBODY : holder); /* This names an earlier incarnation. */
       spent = spent && holder != NOBODY;
       sentLate = sentLate || sent[_pid];
       sent[_pid] = false;
       stale[_pid] = 0 }
  :: d_step { asked[_pid] == RENEWAL -> asked[_pid] = WRITTEN; EFFECT; renewed(_pid) }
  :: d_step { asked[_pid] == WRITTEN ->
#ifdef NO_SENT_TIME /* the deadline is measured from the answer */
       left[_pid] = LEASE;
#else
       /* A shorter lease does not end earlier than the one before it. */
       left[_pid] = (CONFIRMED > age[_pid] + left[_pid] -> CONFIRMED - age[_pid] : left[_pid]);
#endif
       asked[_pid] = 0;
       age[_pid] = 0 }
  /* A renewal takes effect after the process has ended or ignored it. */
  :: d_step { open[_pid] && unchanged[_pid] > 0 -> LATE_EFFECT; renewed(_pid) }
  /* The process closes the session when it has stopped, or dies. */
  :: d_step { left[_pid] == 0 && !asked[_pid] && open[_pid] -> sessionWritten(_pid, false) }
  :: d_step { left[_pid] > 0 ->
       DIES;
       asked[_pid] = 0;
       age[_pid] = 0;
       left[_pid] = 0;
       leads[_pid] = false;
       stale[_pid] = 0 }
  /* Another node closes it. */
  :: d_step { open[_pid] && unchanged[_pid] >= PATIENCE -> sessionWritten(_pid, false) }

#ifdef CHANGING
  :: d_step { _pid == 0 -> shorter = !shorter }
#endif

  /* The election: claims and handovers, which can take effect at any later time. */
  :: d_step { exists && !reborn && left[_pid] > 0 && !leads[_pid] &&
         (holder == NOBODY || (holder == _pid && spent) || (holder != _pid && GONE)) ->
       sent[_pid] = true }
  HANDOVER((_pid + 1) % NODES)
  HANDOVER((_pid + 2) % NODES)
  :: d_step { sent[_pid] -> sent[_pid] = false; transferred(_pid) }
  /* A node that reads that it is the holder leads, unless it has used this token before. */
  :: d_step { holder == _pid && !spent && !leads[_pid] && IN_TIME ->
       assert(token == ABOVE); /* Tokens rise. */
       lead(_pid);
       token = EQUAL;
       SPEND }
  :: d_step { stale[_pid] && !leads[_pid] && IN_TIME ->
       assert(stale[_pid] == FRESH); /* Tokens rise. */
       lead(_pid);
       stale[_pid] = 0 }
  :: d_step { leads[_pid] -> leads[_pid] = false }
  od
}

active proctype others() {
  do
  :: d_step { sentLate -> sentLate = false; transferred(NOBODY) }
  /* An operator deletes the election record; a node that remembers it creates it again. */
  :: d_step { exists ->
       exists = false;
       unheard = LEASE;
       electionWritten(NOBODY) }
  :: d_step { !exists -> exists = true;
#ifdef NO_FLOOR /* tokens of a re-created record start again */
       token = BELOW;
#else
       token = EQUAL; /* The next one is above the version of this write, and so above all. */
#endif
#ifndef NO_REBORN /* a re-created record is claimed at once */
       reborn = LEASE
#endif
     }
#ifdef OLD_RECORDS
  /* An old copy replaces the record after its leader has stopped, and no process remembers the later token. */
  :: d_step { exists && !reborn && (holder == NOBODY || (spent && !leads[holder])) ->
       electionWritten(NOBODY);
       token = BELOW }
#endif
  /* A tick. */
  :: d_step { true ->
       for (k : 0 .. NODES - 1) {
         unchanged[k] = (open[k] && unchanged[k] < LEASE -> unchanged[k] + 1 : unchanged[k]);
         age[k] = (asked[k] -> age[k] + 1 : 0);
         if
         :: left[k] > 1 -> left[k]--
         :: left[k] == 1 || age[k] == LEASE -> /* A later answer has no effect. */
            left[k] = 0;
            asked[k] = 0;
            age[k] = 0;
#ifndef NO_DEADLINE /* a leader ignores its deadline */
            leads[k] = false
#endif
         :: else
         fi
       }
       if
       :: unheard == 1 -> /* Each process has noticed the deletion. */
          for (k : 0 .. NODES - 1) {
            stale[k] = 0;
#ifndef NO_RECORD_LOST /* a leader whose record was deleted continues */
            leads[k] = leads[k] && holder == k
#endif
          }
       :: else
       fi;
#ifdef CHANGING
       promised = (promised -> promised - 1 : 0);
#endif
       unheard = (unheard -> unheard - 1 : 0);
       reborn = (reborn -> reborn - 1 : 0) }
  od
}
