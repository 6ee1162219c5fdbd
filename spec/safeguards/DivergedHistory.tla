--------------------------- MODULE DivergedHistory --------------------------
(***************************************************************************)
(* A server starts from an old directory while its witness is unreachable, *)
(* which spec/recovery assumes away. If it commits entries before the two  *)
(* meet, their logs have forked, and one must stop to keep its data.       *)
(*                                                                         *)
(* The code is rollbacks.ts and history.ts in src/node/server/recovery.    *)
(***************************************************************************)
EXTENDS Naturals, Sequences

CONSTANT MaxRuns

VARIABLES
    isOld,      \* the directory lacks a write that the witness remembers
    runs,       \* the outcome of each run since then: "none", "committed" or "alone": DURABLE
    isAlone,    \* the directory lists the server as the only voter
    leads,      \* the server is a leader
    hasForked,  \* history: the server has committed on top of the old directory
    result      \* "unstarted", "apart", and then the result of the meeting

vars == <<isOld, runs, isAlone, leads, hasForked, result>>

Init == isOld = FALSE /\ runs = <<>> /\ isAlone = FALSE /\ leads = FALSE /\ hasForked = FALSE /\ result = "unstarted"

Start(old, alone) ==
    /\ result = "unstarted"
    /\ isOld' = old /\ isAlone' = alone /\ runs' = <<"none">> /\ result' = "apart"
    /\ UNCHANGED <<leads, hasForked>>

Restart ==
    /\ result = "apart" /\ Len(runs) < MaxRuns
    /\ runs' = Append(runs, "none") /\ leads' = FALSE
    /\ UNCHANGED <<isOld, isAlone, hasForked, result>>

Lead == result = "apart" /\ leads' = TRUE /\ UNCHANGED <<isOld, runs, isAlone, hasForked, result>>

\* The run commits its first new entry, and records that in the same write.
Commit ==
    /\ result = "apart" /\ runs[Len(runs)] = "none"
    /\ runs' = [runs EXCEPT ![Len(runs)] = IF isAlone THEN "alone" ELSE "committed"]
    /\ hasForked' = isOld
    /\ UNCHANGED <<isOld, isAlone, leads, result>>

Outcomes == {runs[n] : n \in DOMAIN runs}

\* An only voter cannot step down, so it would go on to commit.
LeadsAlone == leads /\ isAlone

\* The witness stops if other voters share the fork, or if it is the learner of the only voter,
\* because its log would then be overwritten.
Meet(isLearner) ==
    /\ result = "apart" /\ (isLearner => isAlone)
    /\ result' = IF ~isOld THEN "linked"
                 ELSE IF isLearner \/ "committed" \in Outcomes THEN "witness stops"
                 ELSE IF "alone" \in Outcomes \/ LeadsAlone THEN "server stops"
                 ELSE "recovers"
    /\ UNCHANGED <<isOld, runs, isAlone, leads, hasForked>>

Next ==
    \/ \E old, alone \in BOOLEAN : Start(old, alone)
    \/ Restart \/ Lead \/ Commit
    \/ \E isLearner \in BOOLEAN : Meet(isLearner)

Spec == Init /\ [][Next]_vars

\* The two exchange entries only if their logs have not forked, and are not about to.
ForksNeverMerge == result \in {"linked", "recovers"} => ~hasForked /\ ~(isOld /\ isAlone /\ leads)

\* A mistake that replaces Outcomes in a bug model.
LastOutcome == {runs[Len(runs)]}
=============================================================================
