------------------------- MODULE MCMultiPaxosRejoin -------------------------
(***************************************************************************)
(* MultiPaxos in which a removed replica returns with an empty disk. Its   *)
(* earlier messages, and those to it, stay in the network. The assumptions *)
(* are those of MCRaftRejoin.tla. No further rule is needed, because a     *)
(* promise counts only for the voters that its ballot began with.          *)
(***************************************************************************)
EXTENDS MCMultiPaxosMembers

\* The removal of j is committed, and no leader has begun to add j again.
IsRemoved(j) ==
    /\ j \notin VotersAfter(committed)
    /\ \A c \in cast : IsChange(c.val) /\ c.slot > Len(committed) => j \notin Change[c.val]

\* Every change is in force on every other replica.
OthersKnow(j) ==
    \A i \in Replica \ {j} : \A s \in DOMAIN committed :
        IsChange(committed[s]) => commit[i] >= s + Alpha - 1

NeverAlone(j) == \A s \in 0 .. Len(committed) : VotersAfter(SubSeq(committed, 1, s)) # {j}

EarlierPromises(j) == {m \in msgs : m.type = "1b" /\ m.to = j}

Wipe(j) ==
    /\ IsRemoved(j) /\ OthersKnow(j) /\ NeverAlone(j)
    /\ msgs' = msgs \ EarlierPromises(j)
    /\ maxBal' = [maxBal EXCEPT ![j] = 0]
    /\ votes' = [votes EXCEPT ![j] = <<>>]
    /\ commit' = [commit EXCEPT ![j] = 0]
    /\ snapshot' = [snapshot EXCEPT ![j] = [slot |-> 0, machine |-> <<>>]]
    /\ StepDown(j)
    /\ KeepCurrent
    /\ UNCHANGED <<historyVars, copies>>

RejoinSpec == MembersInit /\ [][MembersNext \/ \E j \in Replica : Wipe(j)]_membersVars

-----------------------------------------------------------------------------

\* The first replica leaves the second alone, and joins it again.
LeavesAndReturns == v1 :> {r2} @@ v2 :> {r1, r2}

\* Replaces EarlierPromises.
NoMessages(j) == {}
=============================================================================
