--------------------- MODULE MCMultiPaxosMembersRecovery --------------------
(***************************************************************************)
(* The initial states of the models of MultiPaxosMembersRecovery.          *)
(***************************************************************************)
EXTENDS MultiPaxosMembersRecovery, MCMultiPaxosRecovery

CONSTANTS v1, v2

WithoutFirst == [v \in {v1} |-> {s2, s3}]
WithoutSecond == [v \in {v1} |-> {s1, s3}]
WithAll == [v \in {v1} |-> Replica]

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

-----------------------------------------------------------------------------
\* s1 leads with an empty log. Commands, changes, losses and restores follow in any order.
Elected ==
    /\ maxBal = [i \in Replica |-> 1]
    /\ phase = [i \in Replica |-> IF i = s1 THEN "lead" ELSE "idle"]
    /\ votes = [i \in Replica |-> <<>>] /\ best = votes /\ acks = votes
    /\ commit = [i \in Replica |-> 0]
    /\ promised = [i \in Replica |-> {}] /\ current = promised /\ heard = promised
    /\ reading = [i \in Replica |-> NoReading]
    /\ snapshot = [i \in Replica |-> [slot |-> 0, machine |-> <<>>]]
    /\ msgs = {} /\ copies = {} /\ cast = {} /\ committed = <<>>
    /\ asked = [r \in Read |-> -1]
    /\ FoldersInit(NoData)

Lose == LoseAll(msgs) /\ UNCHANGED <<forgettable, otherVars, addedVars>>
AnyOrder == Elected /\ [][ConfigRecoveryNext \/ Lose]_<<vars, addedVars, folderVars>>

IsReply(m) == m.type \in {"1b", "2b", "HeartbeatReply"}
InTurns == OneExchangeAtATime(msgs, <<votes[s1], commit[s1]>>, IsReply) /\ AnswersComeFirst(ConfigViews)

\* Only an election follows the restore, and no election precedes it.
EndsWithElection ==
    /\ restores' = 0 => UNCHANGED maxBal
    /\ restores = MaxRestores => \A m \in msgs' : HeaderOf(m).election # Absent
=============================================================================
