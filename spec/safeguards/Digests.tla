------------------------------- MODULE Digests ------------------------------
(***************************************************************************)
(* Members apply the same command, but their code may differ. They compare *)
(* checksums of the outcome, and each decides by itself whether to stop.   *)
(*                                                                         *)
(* The code is disputes.ts, witness.ts and journal.ts in                   *)
(* src/node/server/checksums.                                              *)
(***************************************************************************)
EXTENDS Naturals, FiniteSets

CONSTANTS
    Voter,
    Member,  \* the members that have started, numbered in the order of their starts
    Digest   \* positive numbers

(* member[i] has these fields:
     digest   its digest, or 0 before it has applied the command: DURABLE
     heard    each voter's latest statement, and whether that voter counts as running
     overdue  the opponents with which a tie may be broken
     beaten   the opponents against which it has won
     support  the number of voters that agreed with it in its latest dispute
     stopped  "no", or the reason why it has stopped *)
VARIABLE member

Fresh ==
    [digest |-> 0, heard |-> [j \in Voter |-> [digest |-> 0, support |-> 0, isUp |-> FALSE]],
     overdue |-> {}, beaten |-> {}, support |-> 0, stopped |-> "no"]

Init == member = [i \in Member |-> Fresh]

Running == {i \in Member : member[i].stopped = "no"}
StatementOf(j) == [digest |-> member[j].digest, support |-> member[j].support, isUp |-> TRUE]
IsMajority(S) == 2 * Cardinality(S) > Cardinality(Voter)

Differing(m) == {j \in Voter : m.digest # 0 /\ m.heard[j].digest \notin {0, m.digest}}
Opponents(m) == Differing(m) \ m.beaten
Agreeing(i, m) == {j \in Voter : j = i \/ m.heard[j].digest = m.digest}
IsOutvoted(m) == IsMajority(Differing(m))

\* A running voter that has not applied the command yet may still decide the dispute.
AwaitsVoter(m) == \E j \in Voter : m.heard[j].isUp /\ m.heard[j].digest = 0

\* The member that started later probably has the changed code.
StartedBefore(i) == {j \in Voter : j < i}

Yields(i, m, j) ==
    /\ m.heard[j].isUp
    /\ \/ i \notin Voter
       \/ m.support < m.heard[j].support
       \/ m.support = m.heard[j].support /\ j \in StartedBefore(i)

Judged(i, before) ==
    LET m == [before EXCEPT !.support = Cardinality(Agreeing(i, before))]
        tied == IF AwaitsVoter(m) THEN {} ELSE Opponents(m) \cap m.overdue
    IN  IF Opponents(before) = {} THEN before
        ELSE IF IsMajority(Agreeing(i, m)) THEN [m EXCEPT !.beaten = Differing(m)]
        ELSE IF IsOutvoted(m) \/ \E j \in tied : Yields(i, m, j) THEN [m EXCEPT !.stopped = "dispute"]
        ELSE [m EXCEPT !.beaten = @ \cup tied]

Become(i, m) == i \in Running /\ member' = [member EXCEPT ![i] = Judged(i, m)]

-----------------------------------------------------------------------------
Apply(i, d) == member[i].digest = 0 /\ Become(i, [member[i] EXCEPT !.digest = d])

\* A learner's statement decides nothing.
Hear(i, j) ==
    /\ j \in Running \ {i}
    /\ Become(i, IF j \in Voter THEN [member[i] EXCEPT !.heard[j] = StatementOf(j)] ELSE member[i])

\* The assumption: running members hear each other before a tie is broken.
HasHeardAll(i) == \A j \in (Running \cap Voter) \ {i} : member[i].heard[j] = StatementOf(j)

\* Two election timeouts pass, in which i hears nothing from the stopped members.
Wait(i) ==
    Become(i, [member[i] EXCEPT !.overdue = Opponents(member[i]),
                                !.heard = [j \in Voter |-> [@[j] EXCEPT !.isUp = @ /\ j \in Running]]])

Next ==
    \/ \E i \in Member, d \in Digest : Apply(i, d)
    \/ \E i, j \in Member : Hear(i, j)
    \/ (\A j \in Running : HasHeardAll(j)) /\ \E i \in Member : Wait(i)

Spec == Init /\ [][Next]_member

\* After a restart, a member applies the command again, and compares the checksum with the stored
\* one.
Replay(i, d) ==
    /\ i \in Running /\ member[i].digest # 0
    /\ member' = [member EXCEPT ![i].stopped = IF d = member[i].digest THEN "no" ELSE "replay"]

ReplayNext == Next \/ \E i \in Member, d \in Digest : Replay(i, d)
ReplaySpec == Init /\ [][ReplayNext]_member

-----------------------------------------------------------------------------
Camp(i) == {j \in Voter \cap Member : member[j].digest = member[i].digest}

\* No member of an agreeing majority loses a dispute.
MajorityGoesOn == \A i \in Member : member[i].stopped = "dispute" => ~IsMajority(Camp(i))

\* A member that has heard a majority differ has stopped.
MinorityStops == \A i \in Running : ~IsMajority(Differing(member[i]))

\* Two running members never both win their dispute.
OneWinner == \A i, j \in Running : ~(i \in member[j].beaten /\ j \in member[i].beaten)

\* Each bug model replaces one rule with one of these operators.
Always(x) == TRUE
Never(x) == FALSE
Nobody(i) == {}
=============================================================================
