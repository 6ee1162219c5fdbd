--------------------- MODULE MCMultiPaxosMembersRecovery --------------------
(***************************************************************************)
(* The initial states of the models of MultiPaxosMembersRecovery.          *)
(***************************************************************************)
EXTENDS MultiPaxosMembersRecovery, MCMultiPaxosRecovery

CONSTANTS v1, v2

WithoutFirst == [v \in {v1} |-> {s2, s3}]
WithoutSecond == [v \in {v1} |-> {s1, s3}]
OnlySecond == [v \in {v1} |-> {s2}]
WithAll == [v \in {v1} |-> Replica]

\* Replaces LastAgain. These models end soon after the election, so a new leader leaves out the no-ops beyond MaxSlot.
LastAgainInModel(i) ==
    LET before == {s \in Members!Window(i) : s <= MaxSlot /\ Members!VotersAt(i, s) # Members!Newest(i, commit[i])}
    IN  Min2(commit[i] + Alpha, Max({Len(best[i])} \cup before))

BothVotes == <<Vote(1, v1), Vote(1, v2)>>

\* s1 has committed the change v1 and the command v2. That ended its ballot, and only s3 got its last
\* heartbeat. The arguments are the votes of s2 and s3.
Changing(second, third) ==
    /\ maxBal = [i \in Replica |-> 1]
    /\ votes = [i \in Replica |-> CASE i = s1 -> BothVotes [] i = s2 -> second [] i = s3 -> third]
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

Recovering == [][ConfigRecoveryNext]_<<vars, addedVars, folderVars>>
AllHaveChange == Changing(BothVotes, <<Vote(1, v1)>>) /\ Recovering
SecondHasGap == Changing(<<NoVote, Vote(1, v2)>>, <<Vote(1, v1)>>) /\ Recovering
ThirdHasNothing == Changing(BothVotes, <<>>) /\ Recovering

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
