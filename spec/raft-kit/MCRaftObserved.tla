---------------------------- MODULE MCRaftObserved ----------------------------
(***************************************************************************)
(* Observes RaftLog itself, to show that the rules raise no false alarm.   *)
(* RaftLog has no commit index for each server, so this module adds one.   *)
(***************************************************************************)
EXTENDS RaftObserved

CONSTANTS MaxTerm, MaxIndex

VARIABLES voted, votes, written, held, chosen  \* the rest of RaftLog's state

Entries == [term : 1 .. MaxTerm, value : {"c"}]

Protocol == INSTANCE RaftLog WITH Entry <- Entries, committed <- chosen

\* Server i shows its next state, with commit index n.
Shows(i, event, n) ==
    Observe(i, event, [term |-> currentTerm'[i], state |-> state'[i], log |-> log'[i], commitIndex |-> n,
                       applied |-> [k \in 1 .. n |-> "c"]])

Act(i) ==
    /\ \/ \E j \in Server : Protocol!UpdateTerm(i, currentTerm[j]) \/ (state[j] = "Candidate" /\ Protocol!Vote(i, j))
       \/ Protocol!StartElection(i)
       \/ Protocol!BecomeLeader(i, <<>>)
       \/ \E e \in Entries : Protocol!BecomeLeader(i, <<e>>) \/ Protocol!ClientRequest(i, e)
       \/ \E m, n \in 0 .. MaxIndex : Protocol!AppendEntries(i, m, n)
    /\ Shows(i, "step", commitIndex[i])

Commit(i, n) == n > commitIndex[i] /\ Protocol!Commit(i, n) /\ Shows(i, "step", n)

MayLearn(i, n) == Protocol!IsPrefix(Protocol!First(log[i], n), chosen)

Learn(i, n) ==
    /\ n \in commitIndex[i] + 1 .. Len(log[i])
    /\ MayLearn(i, n)
    /\ UNCHANGED <<currentTerm, state, log, voted, votes, written, held, chosen>>
    /\ Shows(i, "step", n)

Restart(i) == Protocol!StepDown(i) /\ Shows(i, "restart", 0)

MCInit == Init /\ Protocol!Init
MCNext == \E i \in Server : Act(i) \/ Restart(i) \/ \E n \in 1 .. MaxIndex : Commit(i, n) \/ Learn(i, n)

\* A bug: a server takes its whole log for committed.
LearnsAnything(i, n) == TRUE

\* Every bug at once: a server changes in any way. This shows that each rule can fail.
AnyChange ==
    /\ \E i \in Server, event \in {"step", "restart"}, t \in 1 .. 2, role \in {"Follower", "Candidate", "Leader"}, n \in 0 .. 1 :
        \E entries \in {<<>>} \cup {<<[term |-> 1, value |-> v]>> : v \in {"c", "d"}} :
            Observe(i, event, [term |-> t, state |-> role, log |-> entries, commitIndex |-> n, applied |-> <<>>])
    /\ UNCHANGED <<voted, votes, written, held, chosen>>
=============================================================================
