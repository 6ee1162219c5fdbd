--------------------------- MODULE MultiPaxosOnDisk ---------------------------
(***************************************************************************)
(* In MultiPaxos.tla, a step includes its disk write. Here a replica       *)
(* writes its commit index only with its next vote, so a leader writes     *)
(* once per command instead of twice.                                      *)
(*                                                                         *)
(* This is safe because a decided slot stays decided, and a replica can    *)
(* learn it again.                                                         *)
(***************************************************************************)
EXTENDS MultiPaxos

\* Replica i restarts with the commit index n that it last wrote. That index covers its snapshot,
\* because both are written together.
RestartBehind(i, n) ==
    /\ n < commit[i]
    /\ n >= Base(i)
    /\ StepDown(i)
    /\ commit' = [commit EXCEPT ![i] = n]
    /\ UNCHANGED <<maxBal, votes, msgs, historyVars>>

OnDiskNext == Next \/ \E i \in Crashable, n \in 0 .. MaxSlot : RestartBehind(i, n)

OnDiskSpec == Init /\ [][OnDiskNext]_vars

-----------------------------------------------------------------------------
\* A leader also sends its proposals while it writes its own votes for them, if its ballot is already on disk. It handles no reply
\* during the write, so only a crash shows the difference.

\* The values that i may propose in one turn, from its next slot on: the reported values if it has just won, and then commands.
TurnProposals(i) ==
    LET again == [k \in 1 .. Len(best[i]) - commit[i] |-> Proposal(i, commit[i] + k)]
    IN  {again \o commands : commands \in UNION {[1 .. n -> Input[i]] : n \in 0 .. MaxSlot - Proposed(i) - Len(again)}}

WrittenBallot(i) == maxBal[i]

\* Replica i sends proposals, and crashes before its own votes are on disk.
CrashWhileProposing(i) ==
    /\ phase[i] = "lead" \/ IsPrepareQuorum(promised[i])
    /\ \E values \in TurnProposals(i) :
        SendAll({Msg2a(j, maxBal[i], Proposed(i) + k, values[k]) : j \in Others(i), k \in DOMAIN values})
    /\ maxBal' = [maxBal EXCEPT ![i] = WrittenBallot(i)]
    /\ StepDown(i)
    /\ UNCHANGED <<votes, commit, historyVars>>

EarlyProposalsSpec == Init /\ [][OnDiskNext \/ \E i \in Crashable : CrashWhileProposing(i)]_vars
=============================================================================
