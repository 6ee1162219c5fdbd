--------------------- MODULE MCMultiPaxosMembersRecovery --------------------
(***************************************************************************)
(* The initial states of the models of MultiPaxosMembersRecovery.          *)
(***************************************************************************)
EXTENDS MultiPaxosMembersRecovery, MCMultiPaxosRecovery

CONSTANTS v1, v2

WithoutFirst == [v \in {v1} |-> {s2, s3}]
WithoutSecond == [v \in {v1} |-> {s1, s3}]

\* s1 has committed the change v1 with s3, and the command v2 with s2. That ended its ballot, and only
\* s3 got its last heartbeat. s2 has the vote `first` in the slot of the change.
Changing(first) ==
    /\ maxBal = [i \in Replica |-> 1]
    /\ votes = [i \in Replica |-> CASE i = s1 -> <<Vote(1, v1), Vote(1, v2)>>
                                    [] i = s2 -> <<first, Vote(1, v2)>>
                                    [] i = s3 -> <<Vote(1, v1)>>]
    /\ commit = [i \in Replica |-> IF i = s2 THEN 0 ELSE Len(votes[i])]
    /\ phase = [i \in Replica |-> "idle"]
    /\ promised = [i \in Replica |-> {}] /\ current = promised /\ heard = promised
    /\ best = [i \in Replica |-> <<>>] /\ acks = best
    /\ reading = [i \in Replica |-> NoReading]
    /\ snapshot = [i \in Replica |-> [slot |-> 0, machine |-> <<>>]]
    /\ msgs = {} /\ copies = {}
    /\ committed = <<v1, v2>>
    /\ cast = {c \in UNION {Votes(i, 1, committed) : i \in Replica} : VoteAt(votes[c.acc], c.slot) # NoVote}
    /\ asked = [r \in Read |-> -1]
    /\ FoldersInit(NoData)

AllHaveChange == Changing(Vote(1, v1)) /\ [][ConfigRecoveryNext]_<<vars, addedVars, folderVars>>
SecondHasGap == Changing(NoVote) /\ [][ConfigRecoveryNext]_<<vars, addedVars, folderVars>>
=============================================================================
