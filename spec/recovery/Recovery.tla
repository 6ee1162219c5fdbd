------------------------------ MODULE Recovery ------------------------------
(***************************************************************************)
(* An operator may replace a server's data directory with an older copy.   *)
(* This module specifies how servers notice that and recover, for any      *)
(* protocol. The code is src/node/server/recovery/rollbacks.ts.            *)
(*                                                                         *)
(* A protocol passes its state as the parameter views. For each server, a  *)
(* view has the fields term, commit, rank, voters, electorates and last,   *)
(* and may have learners, configId and promised. See RecoveryRules.tla.    *)
(***************************************************************************)
EXTENDS RecoveryRules

VARIABLES
    mode,       \* mode[i]: "normal", "checking" after a start, or "old", which is DURABLE
    floor,      \* floor[i]: i may have forgotten votes up to this term: DURABLE
    noticedBy,  \* noticedBy[i]: the server that found the directory of i to be old, or i: DURABLE
    firstRank,  \* firstRank[i]: the rank with which i started, unless its mode is "normal"
    surveyed,   \* surveyed[i]: the answers that i has received, while its mode is "old"
    unaware,    \* unaware[i]: the servers that have not accepted the latest start of i
    witnesses   \* witnesses[i]: the servers that remember a write that the directory of i lacks

recoveryVars == <<mode, floor, noticedBy, firstRank, surveyed, unaware, witnesses>>

\* Two settings of the servers, which a configuration may replace.
Gone == {}
AcceptQuorum == Absent

NoRank == <<0, 0>>

Optional(view, field, default) == IF field \in DOMAIN view THEN view[field] ELSE default

StandingOf(i, views) ==
    [server |-> i, isOld |-> mode[i] = "old", term |-> views[i].term, rank |-> views[i].rank,
     firstRank |-> IF mode[i] = "old" THEN firstRank[i] ELSE NoRank,
     configId |-> Optional(views[i], "configId", NoConfigId),
     learners |-> Optional(views[i], "learners", {}), promised |-> Optional(views[i], "promised", {}),
     voters |-> views[i].voters, electorates |-> views[i].electorates, last |-> views[i].last]

SurveyOf(i, views) ==
    [own |-> StandingOf(i, views), commit |-> views[i].commit, floor |-> floor[i],
     perSlot |-> "promised" \in DOMAIN views[i],
     answers |-> surveyed[i], witness |-> noticedBy[i], gone |-> Gone, acceptQuorum |-> AcceptQuorum]

Limits(i, views) ==
    IF mode[i] = "old"
    THEN LimitsOf(SurveyOf(i, views))
    ELSE [takesPart |-> mode[i] = "normal", floor |-> floor[i], candidates |-> Everyone,
          isOrdered |-> FALSE, expected |-> {}, mayWin |-> TRUE, mayCampaign |-> TRUE]

MayCampaign(i, views) == Limits(i, views).takesPart /\ Limits(i, views).mayCampaign

\* The part of a directory that belongs to this module.
LedgerOf(i) == [isOld |-> mode[i] = "old", floor |-> floor[i], noticedBy |-> noticedBy[i]]

RecoveryInit ==
    /\ mode = [i \in Everyone |-> "normal"]
    /\ floor = [i \in Everyone |-> Absent]
    /\ noticedBy = [i \in Everyone |-> i]
    /\ firstRank = [i \in Everyone |-> NoRank]
    /\ surveyed = [i \in Everyone |-> {}]
    /\ unaware = [i \in Everyone |-> {}]
    /\ witnesses = [i \in Everyone |-> {}]

-----------------------------------------------------------------------------
\* Server i starts from a directory with this ledger and this view. The caller sets witnesses.
Start(i, ledger, view) ==
    /\ mode' = [mode EXCEPT ![i] = IF ledger.isOld THEN "old" ELSE "checking"]
    /\ floor' = [floor EXCEPT ![i] = IF ledger.isOld THEN Largest({ledger.floor, view.term}) ELSE ledger.floor]
    /\ noticedBy' = [noticedBy EXCEPT ![i] = ledger.noticedBy]
    /\ firstRank' = [firstRank EXCEPT ![i] = view.rank]
    /\ surveyed' = [surveyed EXCEPT ![i] = {}]
    /\ unaware' = [unaware EXCEPT ![i] = Everyone \ {i}]

\* Witness j tells i that its directory is old. FolderHistory.tla specifies how j knows that.
Notice(i, j, views) ==
    /\ mode[i] = "checking" /\ j \in witnesses[i]
    /\ mode' = [mode EXCEPT ![i] = "old"]
    /\ floor' = [floor EXCEPT ![i] = Largest({@, views[i].term})]
    /\ noticedBy' = [noticedBy EXCEPT ![i] = j]
    /\ UNCHANGED <<firstRank, surveyed, unaware, witnesses>>

\* A witness accepts a server only after that server has recorded that its directory is old.
Accepts(j, i) == j \in witnesses[i] => mode[i] = "old"

\* An answer is void once its server is known to have started again.
StillValid(i, j) == {a \in surveyed[i] : a.server = j => i \notin unaware[j]}

\* Servers i and j accept each other's latest start. If i recovers, it gets the standing of j.
Answer(i, j, views) ==
    /\ i # j /\ Accepts(j, i) /\ Accepts(i, j)
    /\ LET before == {a \in StillValid(i, j) : a.server = j}
           after == (StillValid(i, j) \ before) \cup {AnswerOf(StandingOf(j, views), before)}
       IN  surveyed' = [surveyed EXCEPT ![i] = IF mode[i] = "old" THEN after ELSE {},
                                        ![j] = StillValid(j, i)]
    /\ unaware' = [unaware EXCEPT ![i] = @ \ {j}, ![j] = @ \ {i}]
    /\ witnesses' = [witnesses EXCEPT ![i] = @ \ {j}, ![j] = @ \ {i}]
    /\ UNCHANGED <<mode, floor, noticedBy, firstRank>>

\* With its first answer, j forgets which entries i had confirmed.
MustForget(j, i) == mode[i] = "old" /\ j \notin ServersOf(StillValid(i, j))

\* A quorum of answers is not enough, because it may consist of old copies. One of two voters also
\* asks the learners, because it could have promoted one and committed with it alone. The only voter
\* asks all servers.
Checkers(i, view) ==
    LET voters == UNION ItemsOf(view.voters)
    IN  IF voters = {i} THEN Everyone
        ELSE IF Cardinality(voters) > 2 THEN voters
        ELSE voters \cup Optional(view, "learners", {})
HasChecked(i, views) == unaware[i] \cap Checkers(i, views[i]) \subseteq Gone

BecomeNormal(i) ==
    /\ mode' = [mode EXCEPT ![i] = "normal"]
    /\ noticedBy' = [noticedBy EXCEPT ![i] = i]
    /\ firstRank' = [firstRank EXCEPT ![i] = NoRank]
    /\ surveyed' = [surveyed EXCEPT ![i] = {}]
    /\ witnesses' = [witnesses EXCEPT ![i] = {}]
    /\ UNCHANGED unaware

\* No voter remembers more than the directory of i contains.
Pass(i, views) ==
    /\ mode[i] = "checking" /\ HasChecked(i, views)
    /\ BecomeNormal(i)
    /\ UNCHANGED floor

\* This guard is an assumption that no server can check: a witness answers before the timeout.
NoWitnessIsLate(i) == witnesses[i] = {}

\* The check of i times out.
StopChecking(i) ==
    /\ mode[i] = "checking" /\ NoWitnessIsLate(i)
    /\ BecomeNormal(i)
    /\ UNCHANGED floor

\* Server i has all entries again that it may have confirmed.
Recover(i, views) ==
    /\ mode[i] = "old"
    /\ HasSurveyed(SurveyOf(i, views)) /\ HasCaughtUp(SurveyOf(i, views))
    /\ BecomeNormal(i)
    /\ floor' = [floor EXCEPT ![i] = FloorOf(SurveyOf(i, views))]
=============================================================================
