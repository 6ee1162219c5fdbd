---------------------- MODULE MCMultiPaxosSnapshotsBug ----------------------
(***************************************************************************)
(* Deliberate bugs for MultiPaxosSnapshots. Each model in bugs/ replaces   *)
(* an operator with a broken version, and must then violate a property.    *)
(***************************************************************************)
EXTENDS MCMultiPaxosSnapshots

\* A replica promises although it has discarded its vote, so the new leader treats the slot as free.
\* Replaces Phase1bSinceBase.
Phase1bOfAll(i, b) == Phase1b(i, b) /\ UNCHANGED snapshotVars

\* A replica discards all its votes, even in undecided slots. Replaces TakeSnapshot.
TakeSnapshotOfAll(i) ==
    /\ phase[i] = "idle"
    /\ Len(votes[i]) > Base(i)
    /\ snapshot' = [snapshot EXCEPT ![i] = [slot |-> Len(votes[i]), machine |-> MachineAt(i, Len(votes[i]))]]
    /\ Forget(i, Len(votes[i]))
    /\ UNCHANGED <<maxBal, commit, leaderVars, msgs, historyVars, copies>>

\* Each snapshot omits the commands of the previous snapshot. Replaces MachineAt.
MachineSinceBase(i, n) == Executed([k \in 1 .. n - Base(i) |-> votes[i][Base(i) + k].val])

\* A snapshot contains votes instead of commands. Replaces MachineAt.
MachineOfVotes(i, n) == [k \in 1 .. n - Base(i) |-> votes[i][Base(i) + k]]

\* A replica installs an outdated snapshot. Replaces InstallSnapshot.
InstallOldSnapshot(i, j) ==
    /\ \E c \in copies :
        /\ c.to = i /\ c.from = j
        /\ phase[i] # "lead"
        /\ snapshot' = [snapshot EXCEPT ![i] = [slot |-> c.slot, machine |-> c.machine]]
        /\ commit' = [commit EXCEPT ![i] = c.slot]
        /\ Forget(i, c.slot)
    /\ StepDown(i)
    /\ UNCHANGED <<maxBal, msgs, historyVars, copies>>

\* A snapshot is durable, but the commit index that covers it is not. Replaces RestartBehind.
RestartBelowBase(i, n) ==
    /\ n < commit[i]
    /\ StepDown(i)
    /\ commit' = [commit EXCEPT ![i] = n]
    /\ UNCHANGED <<maxBal, votes, msgs, historyVars>>
=============================================================================
