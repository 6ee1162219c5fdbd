--------------------------- MODULE PaxosToLamport ---------------------------
(***************************************************************************)
(* Paxos.tla refines Leslie Lamport's Paxos, which the script provides as  *)
(* TheirPaxos. The mapping hides proposers and learners, and renames two   *)
(* fields of a promise.                                                    *)
(***************************************************************************)
EXTENDS MCPaxos

Renamed(m) ==
    IF m.type = "1b"
    THEN [type |-> "1b", acc |-> m.acc, bal |-> m.bal, mbal |-> m.maxVBal, mval |-> m.maxVal]
    ELSE m

Lamport == INSTANCE TheirPaxos WITH msgs <- {Renamed(m) : m \in msgs}

RefinesLamport == Lamport!Spec

\* These replace his Ballot and None, which a model checker cannot evaluate.
OurBallots == Ballot
OurNone == None

\* A planted bug, which replaces Proposable. A proposer ignores the reported votes.
IgnoresVotes(p) == Input[p]
=============================================================================
