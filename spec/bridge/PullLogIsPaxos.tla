---------------------------- MODULE PullLogIsPaxos ----------------------------
(***************************************************************************)
(* Each slot of pull-based Raft's log is an instance of Voting, as in      *)
(* RaftCoreIsPaxos. PullLog needs no extra history, because it already     *)
(* records writes and reports.                                             *)
(*                                                                         *)
(* A member accepts an entry by reporting it, and not by pulling it. A     *)
(* report in the term of its position accepts that primary's log up to the *)
(* position. A primary accepts every entry that it writes.                 *)
(***************************************************************************)
EXTENDS PullLog

CONSTANT
    \* @type: Int;
    MaxSlot    \* the slots up to this one are looked at

\* The slots, and the ballots: in term 0 nothing happens.
Slots == 1 .. MaxSlot
Ballots == 1 .. MaxTerm

-----------------------------------------------------------------------------

\* The primary of term t. It is only used for terms with a write.
Elected(i, t) == IsQuorum({i} \cup {j \in Voter : [term |-> t, voter |-> j, candidate |-> i] \in votes})

\* The terms in which member i accepted something in slot s: as the primary, and by a report.
AsPrimary(s, i) == {t \in Ballots : s <= Len(written[t]) /\ Elected(i, t)}
ByReport(s, i) ==
    {t \in Ballots : s <= Len(written[t]) /\
        \E r \in reported : r.member = i /\ r.position.term = t /\ r.position.index >= s}

\* The accepted value is the entry that the term's primary has in the slot.
Accepted(s) == [i \in Voter |-> {<<t, written[t][s]>> : t \in AsPrimary(s, i) \cup ByReport(s, i)}]

\* The instance of Voting for slot s. Only voters are acceptors.
Slot(s) == INSTANCE SafeVoting WITH
    Value <- Entries,
    Acceptor <- Voter,
    Quorum <- {Q \in SUBSET Voter : IsQuorum(Q)},
    Ballot <- Ballots,
    votes <- Accepted(s),
    maxBal <- [i \in Voter |-> IF currentTerm[i] = 0 THEN -1 ELSE currentTerm[i]]

-----------------------------------------------------------------------------

\* Each slot is Voting with SafeAt.
RefinesSafeVoting ==
    /\ (\A s \in Slots : Slot(s)!Init)
    /\ [][\A s \in Slots : [Slot(s)!SafeNext]_(Slot(s)!vars)]_vars

\* In no slot are two entries chosen.
ChosenUnique == \A s \in Slots : Slot(s)!Agreement

\* Every committed entry is chosen in its slot.
CommittedIsChosen == \A s \in DOMAIN committed \cap Slots : Chosen[s] \in Slot(s)!chosen

\* Every entry up to a member's commit point is chosen.
CommitPointIsChosen ==
    \A i \in Server : \A s \in Slots : s <= commitPoint[i].index => s <= Len(log[i]) /\ log[i][s] \in Slot(s)!chosen
=============================================================================
