-------------------------- MODULE MCUnrolledDuelBug --------------------------
(***************************************************************************)
(* Deliberate bugs for UnrolledDuel. Each model in bugs/ replaces an       *)
(* operator with a broken version, and must then violate a property.       *)
(***************************************************************************)
EXTENDS MCUnrolledDuel

\* Keeps only the messages in S.
Keeping(S) ==
    /\ chosen = {}
    /\ S # msgs
    /\ Shift(0, S)
    /\ lost' = lost \cup {ShiftedMsg(m, base) : m \in msgs \ S}
    /\ UNCHANGED base

\* Discards acceptances that are still needed.
AccountForgetsAcceptances == Keeping({m \in Kept : m.type # "2b"})

\* Forgets a prepare request that one acceptor has received, although others have not.
AccountForgetsPrepares == Keeping({m \in Kept : m.type = "1a" => \A a \in Acceptor : maxBal[a] < m.bal})

\* Lowers all ballots except the acceptors' maxBal.
AccountForgetsSeen ==
    \/ /\ chosen = {} /\ Excess /\ base' = base + Round /\ base' <= Far
       /\ bal' = [p \in Proposer |-> Shifted(bal[p], -Round)]
       /\ promises' = [p \in Proposer |-> {ShiftedMsg(m, -Round) : m \in promises[p]}]
       /\ maxVBal' = [a \in Acceptor |-> Shifted(maxVBal[a], -Round)]
       /\ msgs' = {ShiftedMsg(m, -Round) : m \in Kept}
       /\ lost' = lost \cup {ShiftedMsg(m, base) : m \in msgs \ Kept}
       /\ UNCHANGED <<phase, maxBal, maxVal, learned>>
    \/ ~ Excess /\ Keeping(Kept)
=============================================================================
