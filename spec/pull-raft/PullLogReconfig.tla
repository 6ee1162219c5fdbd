--------------------------- MODULE PullLogReconfig ---------------------------
(***************************************************************************)
(* How the members of a replica set change: MongoDB's logless dynamic      *)
(* reconfiguration, after William Schultz, Siyuan Zhou, Ian Dardik and     *)
(* Stavros Tripakis, "Design and Analysis of a Logless Dynamic             *)
(* Reconfiguration Protocol", OPODIS 2021, which the comments call "the    *)
(* paper".                                                                 *)
(*                                                                         *)
(* In Raft a configuration is an entry of the log.  Here it stands beside  *)
(* the log: each member has one, with a version and the term of the        *)
(* primary that made it, and takes over a newer one when it hears of it.   *)
(* Nobody keeps older ones.  So a change need not wait for the log, and    *)
(* what the log does for Raft three conditions do here.                    *)
(*                                                                         *)
(* As in PullLog.tla, nothing is said of messages: a member sees what      *)
(* others have, and takes it over at any time, or never.                   *)
(***************************************************************************)
EXTENDS Integers, FiniteSets, Sequences, Configurations

\* @typeAlias: config = [members: Set(NAME), version: Int, term: Int];
\* @typeAlias: commit = [term: Int, index: Int, entry: Int];
PullLogReconfig_typedefs == TRUE

CONSTANTS
    \* @type: Set(NAME);
    Server,        \* all that can ever be members
    \* @type: Set(NAME);
    InitMembers,   \* the members at first
    \* @type: Seq(Set(NAME));
    Electable,     \* Electable[t]: the members that may run for election in term t
    \* @type: Int;
    MaxIndex,      \* how long a log may get
    \* @type: Int;
    MaxVersion     \* how often the members may change, and one

VARIABLES
    \* @type: NAME -> Int;
    currentTerm,   \* currentTerm[i]: the latest term that member i has seen
    \* @type: NAME -> Str;
    state,         \* state[i]: the role of member i
    \* @type: NAME -> Seq(Int);
    log,           \* log[i]: the term of each entry; an index and a term name one entry, as a term has one primary
    \* @type: NAME -> $config;
    config,        \* config[i]: the newest configuration that i knows
    \* @type: Set([term: Int, primary: NAME]);
    elections,     \* history: who was elected in which term
    \* @type: Set($commit);
    committed      \* history: the entries that primaries have committed, each with the term of the primary that did

vars == <<currentTerm, state, log, config, elections, committed>>

ASSUME MembersAssumption == InitMembers # {} /\ InitMembers \subseteq Server

-----------------------------------------------------------------------------

Config(members, version, term) == [members |-> members, version |-> version, term |-> term]

\* The term of the last entry, and how logs compare: by that, and then by length.
LastTerm(i) == IF log[i] = <<>> THEN 0 ELSE log[i][Len(log[i])]
NewerLog(i, j) == LastTerm(i) > LastTerm(j) \/ (LastTerm(i) = LastTerm(j) /\ Len(log[i]) > Len(log[j]))

\* Does j hold i's log up to index n?
Holds(j, i, n) == Len(log[j]) >= n /\ log[j][n] = log[i][n]

-----------------------------------------------------------------------------

Init ==
    /\ currentTerm = [i \in Server |-> 0]
    /\ state = [i \in Server |-> "Secondary"]
    /\ log = [i \in Server |-> <<>>]
    /\ config = [i \in Server |-> Config(InitMembers, 1, 0)]
    /\ elections = {}
    /\ committed = {}

\* Would j vote for i in term t? Neither its log nor its configuration may be newer.
MayVote(j, i, t) ==
    /\ currentTerm[j] < t
    /\ ~ NewerLog(j, i)
    /\ ~ NewerConfig(config[j], config[i])

\* Q, a majority of i's configuration, elects i. Member i stamps that configuration with its term,
\* so that it outranks all earlier configurations.
BecomePrimary(i, Q) ==
    LET t == currentTerm[i] + 1
    IN  /\ t <= Len(Electable) /\ i \in Electable[t]
        /\ i \in Q /\ Q \subseteq config[i].members
        /\ IsMajority(Q, config[i].members)
        /\ \A j \in Q : MayVote(j, i, t)
        /\ currentTerm' = [j \in Server |-> IF j \in Q THEN t ELSE currentTerm[j]]
        /\ state' = [j \in Server |-> IF j = i THEN "Primary" ELSE IF j \in Q THEN "Secondary" ELSE state[j]]
        /\ config' = [config EXCEPT ![i] = Config(@.members, @.version, t)]
        /\ elections' = elections \cup {[term |-> t, primary |-> i]}
        /\ UNCHANGED <<log, committed>>

\* Member i hears of j's term.
UpdateTerm(i, j) ==
    /\ currentTerm[j] > currentTerm[i]
    /\ currentTerm' = [currentTerm EXCEPT ![i] = currentTerm[j]]
    /\ state' = [state EXCEPT ![i] = "Secondary"]
    /\ UNCHANGED <<log, config, elections, committed>>

\* Primary i writes an entry.
Write(i) ==
    /\ state[i] = "Primary"
    /\ Len(log[i]) < MaxIndex
    /\ log' = [log EXCEPT ![i] = Append(@, currentTerm[i])]
    /\ UNCHANGED <<currentTerm, state, config, elections, committed>>

\* Member i gets the next entry of j, whose log begins as its own.
Pull(i, j) ==
    /\ state[i] = "Secondary"
    /\ Len(log[j]) > Len(log[i])
    /\ log[i] # <<>> => Holds(j, i, Len(log[i]))
    /\ log' = [log EXCEPT ![i] = Append(@, log[j][Len(@) + 1])]
    /\ UNCHANGED <<currentTerm, state, config, elections, committed>>

\* Member i takes back its last entry, which the newer log of j does not have.
Rollback(i, j) ==
    /\ state[i] = "Secondary"
    /\ log[i] # <<>>
    /\ LastTerm(j) > LastTerm(i)
    /\ ~ Holds(j, i, Len(log[i]))
    /\ log' = [log EXCEPT ![i] = SubSeq(@, 1, Len(@) - 1)]
    /\ UNCHANGED <<currentTerm, state, config, elections, committed>>

\* True if a majority of these members is in i's term and has i's log up to index n.
IsHeld(i, n, members) ==
    IsMajority({j \in members : currentTerm[j] = currentTerm[i] /\ Holds(j, i, n)}, members)

\* Primary i commits its log up to index n, the last of which is of its term.
Commit(i, n) ==
    /\ state[i] = "Primary"
    /\ n <= Len(log[i])
    /\ log[i][n] = currentTerm[i]
    /\ IsHeld(i, n, config[i].members)
    /\ committed' = committed \cup {[term |-> currentTerm[i], index |-> k, entry |-> log[i][k]] : k \in 1 .. n}
    /\ UNCHANGED <<currentTerm, state, log, config, elections>>

-----------------------------------------------------------------------------
\* Configurations

\* Member i hears of j's configuration, which is newer: it comes with a heartbeat.
TakeConfig(i, j) ==
    /\ state[i] = "Secondary"
    /\ NewerConfig(config[j], config[i])
    /\ config' = [config EXCEPT ![i] = config[j]]
    /\ UNCHANGED <<currentTerm, state, log, elections, committed>>

\* The first quorum condition: a majority of the members has this configuration. So no older one can elect or commit any more.
ConfigIsHeld(i) == IsMajority({j \in config[i].members : config[j] = config[i]}, config[i].members)

\* The second condition: a majority of the members is in i's term, so no primary of an older term
\* can be elected with an older configuration.
TermIsHeld(i) == IsMajority({j \in config[i].members : currentTerm[j] = currentTerm[i]}, config[i].members)

\* The log condition: an entry of i's term has committed all earlier commits in this configuration
\* too.
LogIsHeld(i) ==
    /\ committed # {} => \E c \in committed : c.term = currentTerm[i]
    /\ \A c \in committed : c.term = currentTerm[i] => IsHeld(i, c.index, config[i].members)

\* The paper has the primary stay.
Stays(i, members) == i \in members

\* Primary i changes the members.
Reconfigure(i, members) ==
    /\ state[i] = "Primary"
    /\ config[i].version < MaxVersion
    /\ Stays(i, members)
    /\ members # config[i].members
    /\ Overlap(config[i].members, members)
    /\ ConfigIsHeld(i)
    /\ TermIsHeld(i)
    /\ LogIsHeld(i)
    /\ config' = [config EXCEPT ![i] = Config(members, @.version + 1, currentTerm[i])]
    /\ UNCHANGED <<currentTerm, state, log, elections, committed>>

-----------------------------------------------------------------------------

Next ==
    \/ \E i \in Server, Q \in SUBSET Server : BecomePrimary(i, Q)
    \/ \E i, j \in Server : UpdateTerm(i, j)
    \/ \E i \in Server : Write(i)
    \/ \E i, j \in Server : Pull(i, j)
    \/ \E i, j \in Server : Rollback(i, j)
    \/ \E i \in Server, n \in 1 .. MaxIndex : Commit(i, n)
    \/ \E i, j \in Server : TakeConfig(i, j)
    \/ \E i \in Server, members \in SUBSET Server : Reconfigure(i, members)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------

\* The types of all variables.
TypeOK ==
    /\ currentTerm \in [Server -> 0 .. Len(Electable)]
    /\ state \in [Server -> {"Secondary", "Primary"}]
    /\ \A i \in Server : Len(log[i]) <= MaxIndex /\ \A n \in DOMAIN log[i] : log[i][n] \in 1 .. Len(Electable)
    /\ config \in [Server -> [members : SUBSET Server \ {{}}, version : 1 .. MaxVersion, term : 0 .. Len(Electable)]]
    /\ elections \subseteq [term : 1 .. Len(Electable), primary : Server]
    /\ committed \subseteq [term : 1 .. Len(Electable), index : 1 .. MaxIndex, entry : 1 .. Len(Electable)]

\* At most one primary is elected in a term, whatever the configurations by which it was.
ElectionSafety == \A e, f \in elections : e.term = f.term => e.primary = f.primary

\* Logs that hold an entry of the same index and term are the same up to there.
LogMatching ==
    \A i, j \in Server : \A n \in DOMAIN log[i] : Holds(j, i, n) => SubSeq(log[i], 1, n) = SubSeq(log[j], 1, n)

\* A committed entry is in the log of every primary of a later term, across membership changes.
LeaderCompleteness ==
    \A i \in Server : state[i] = "Primary" =>
        \A c \in committed : c.term < currentTerm[i] => Len(log[i]) >= c.index /\ log[i][c.index] = c.entry

\* At an index one entry is committed.
CommitsAgree == \A c, d \in committed : c.index = d.index => c.entry = d.entry

\* A primary only adds entries of its own term to its log.
PrimaryAppendOnly ==
    [][\A i \in Server : state[i] = "Primary" /\ log'[i] # log[i] => log'[i] = Append(log[i], currentTerm[i])]_log

\* A primary never adopts another member's configuration. It only stamps or changes its own.
PrimaryMakesConfigs ==
    [][\A i \in Server : state[i] = "Primary" /\ config'[i] # config[i] =>
        /\ config'[i].term = currentTerm'[i]
        /\ config'[i].version > config[i].version => config'[i].members # config[i].members]_config
=============================================================================
