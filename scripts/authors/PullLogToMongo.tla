--------------------------- MODULE PullLogToMongo ---------------------------
(***************************************************************************)
(* Maps PullLog.tla, which PullRaft.tla refines, to MongoDB's              *)
(* MongoStaticRaft, which the script provides as TheirMongoStaticRaft.     *)
(*                                                                         *)
(* In their specification, a member reads the current state of other       *)
(* members. In ours, it acts on messages, which may be old. So each of our *)
(* steps is one of their steps or a named difference. The differences      *)
(* apply their guards to the state at the time of the message.             *)
(***************************************************************************)
EXTENDS MCPullLogBug

CONSTANT Forbidden  \* the names of the differences that are not allowed

VARIABLES
    won,        \* history: the terms in which a primary was elected
    justified,  \* history: the votes that their CanVoteForOplog allowed when they were cast
    confirmed,  \* history: <<member, entry>> for reports that their ImmediatelyCommitted allowed
    commits     \* history: their variable `committed`

\* Their elections are atomic, so a term exists for them only once it has a primary.
TheirTerm ==
    [i \in Server |->
        LET known == {t \in won \cup {0} : t <= currentTerm[i]}
        IN  CHOOSE t \in known : \A u \in known : u <= t]
TheirState == [i \in Server |-> IF state[i] = "Primary" THEN "Primary" ELSE "Secondary"]

\* Their entries are only terms.
TermsOf(entries) == [n \in DOMAIN entries |-> entries[n].term]
TheirLog == [i \in Server |-> TermsOf(log[i])]

Mongo == INSTANCE TheirMongoStaticRaft WITH
    Primary <- "Primary", Secondary <- "Secondary", config <- [i \in Server |-> Voter],
    currentTerm <- TheirTerm, state <- TheirState, log <- TheirLog, committed <- commits

\* Their operators, applied to our real terms and to the given logs.
With(logs) == INSTANCE TheirMongoStaticRaft WITH
    Primary <- "Primary", Secondary <- "Secondary", config <- [i \in Server |-> Voter],
    state <- TheirState, log <- logs, committed <- commits

-----------------------------------------------------------------------------
\* The history variables only observe PullLog.

\* A voter has already adopted the term, so their test of the term becomes "has not voted in it".
IsJustified(v) ==
    /\ With(TheirLog)!CanVoteForOplog(v.voter, v.candidate, v.term + 1)
    /\ \A w \in votes : w.term = v.term => w.voter # v.voter
    /\ \A s \in standing : s.term = v.term => s.candidate # v.voter

Confirmations(i) ==
    {c \in {<<i, <<n, log[i][n].term>>>> : n \in DOMAIN log[i]} :
        With(TheirLog)!ImmediatelyCommitted(c[2], {i})}

CommitRecord(i, n) == [entry |-> <<n, log[i][n].term>>, term |-> currentTerm[i]]

ObservedInit == Init /\ won = {} /\ justified = {} /\ confirmed = {} /\ commits = {}

ObservedNext ==
    /\ Next
    /\ won' = won \cup {currentTerm'[i] : i \in {j \in Server : state'[j] = "Primary"}}
    /\ justified' = justified \cup {v \in votes' \ votes : IsJustified(v)}
    /\ confirmed' = confirmed \cup UNION {Confirmations(r.member) : r \in reported' \ reported}
    /\ commits' = commits \cup {CommitRecord(i, commitPoint'[i].index) :
                                    i \in {j \in Server : Commit(j, commitPoint'[j].index)}}

-----------------------------------------------------------------------------
\* The differences

Allows(name) == name \notin Forbidden

\* A quorum has voted for i, one member after the other.
SlowElection(i) ==
    /\ Allows("SlowElection")
    /\ currentTerm[i] \notin won
    /\ \E Q \in Mongo!Quorums(Voter) : \A j \in Q \ {i} :
        [term |-> currentTerm[i], voter |-> j, candidate |-> i] \in justified
    /\ TheirState' = [TheirState EXCEPT ![i] = "Primary"]
    /\ UNCHANGED <<currentTerm, TheirLog, commits>>

\* A quorum has confirmed an entry of i's term, one member after the other.
CommitFromReports(i) ==
    /\ Allows("CommitFromReports")
    /\ state[i] = "Primary"
    /\ \E n \in DOMAIN log[i], Q \in Mongo!Quorums(Voter) :
        /\ log[i][n].term = currentTerm[i]
        /\ \A j \in Q \ {i} : <<j, <<n, currentTerm[i]>>>> \in confirmed
        /\ commits' = commits \cup {CommitRecord(i, n)}
    /\ UNCHANGED <<TheirTerm, TheirState, TheirLog>>

\* The logs that a member may see. With OldSource, they include the logs of former primaries.
Sources ==
    {TheirLog[j] : j \in Server}
    \cup IF Allows("OldSource") THEN {TermsOf(written[t]) : t \in won} ELSE {}

\* Their GetEntries, with three relaxed guards.
RelaxedPull(i) ==
    /\ state[i] = "Primary" => Allows("CatchUp") /\ LastTerm(i) < currentTerm[i]
    /\ \E source \in Sources : \E n \in Len(log[i]) + 1 .. Len(source) :
        /\ n > Len(log[i]) + 1 => Allows("Batch")
        /\ Mongo!IsPrefix(TheirLog[i], source)
        /\ TheirLog' = [TheirLog EXCEPT ![i] = SubSeq(source, 1, n)]
    /\ UNCHANGED <<TheirTerm, TheirState, commits>>

\* Their RollbackEntries, against any of the sources.
RelaxedRollback(i) ==
    /\ state[i] # "Primary"
    /\ \E source \in Sources, j \in Server \ {i} :
        With([TheirLog EXCEPT ![j] = source])!CanRollback(i, j)
    /\ TheirLog' = [TheirLog EXCEPT ![i] = SubSeq(@, 1, Len(@) - 1)]
    /\ UNCHANGED <<TheirTerm, TheirState, commits>>

\* Member i becomes a secondary without meeting a member of a newer term. It keeps its term
\* (StepDown), or adopts a term that all other members have left (OldTerm).
BecomeSecondary(i) ==
    /\ \/ Allows("StepDown") /\ UNCHANGED TheirTerm
       \/ /\ Allows("OldTerm")
          /\ \E t \in won : t > TheirTerm[i] /\ TheirTerm' = [TheirTerm EXCEPT ![i] = t]
    /\ TheirState' = [TheirState EXCEPT ![i] = "Secondary"]
    /\ UNCHANGED <<TheirLog, commits>>

Difference(i) ==
    \/ SlowElection(i) \/ CommitFromReports(i)
    \/ RelaxedPull(i) \/ RelaxedRollback(i) \/ BecomeSecondary(i)

-----------------------------------------------------------------------------

FollowsMongo ==
    /\ Mongo!Init
    /\ [][Mongo!Next \/ \E i \in Server : Difference(i)]_<<TheirTerm, TheirState, TheirLog, commits>>

\* Their invariants hold in spite of the differences.
TheirInvariants ==
    /\ Mongo!OnePrimaryPerTerm /\ Mongo!LogMatching
    /\ Mongo!LeaderCompleteness /\ Mongo!StateMachineSafety
=============================================================================
