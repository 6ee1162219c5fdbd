----------------------------- MODULE MCRaftOnDisk -----------------------------
(***************************************************************************)
(* Definitions for bounded models of RaftOnDisk, which a .cfg file cannot  *)
(* express.                                                                *)
(***************************************************************************)
EXTENDS RaftOnDisk

\* The usual quorums.
Majorities == {Q \in SUBSET Server : 2 * Cardinality(Q) > Cardinality(Server)}

\* At most one server has pending writes.
OneWriter == Cardinality({i \in Server : dirty[i] # {}}) <= 1

\* A server that has received a vote does not run for election again.
OneCandidacyEach == \A i \in Server : role[i] = "Candidate" => \A v \in votes : v[3] = i => v[2] = memory[i].term

\* Faults are rare, so that walks get deep. A server opens a new term only if the current leader has an entry, or no candidate is likely
\* to win. It crashes only while it writes an entry or its vote for another server.
FewFaults ==
    LET top == CHOOSE t \in Terms : (\E i \in Server : memory[i].term = t) /\ \A i \in Server : memory[i].term <= t
    IN  \A i \in Server :
            /\ memory'[i].term > top =>
                \/ \E j \in Server : memory[j].entry # 0 /\ role[j] = "Leader" /\ memory[j].term = top
                \/ \A j \in Server : memory[j].term = top => role[j] = "Follower" \/ \E k \in Server : ~ UpToDate(j, k)
            /\ (\E kept \in SUBSET dirty[i] : Crash(i, kept)) /\ ~ Sync(i) =>
                "entry" \in dirty[i] \/ ("vote" \in dirty[i] /\ memory[i].vote \notin {i, None})

\* For liveness: no server crashes, and only the servers of one quorum take steps.
Working == CHOOSE Q \in Quorum : Contender \subseteq Q /\ Q # Server
Progress ==
    \/ \E i \in Contender : Timeout(i) \/ BecomeLeader(i) \/ ClientRequest(i) \/ CountItself(i) \/ Commit(i)
    \/ \E i \in Working : Sync(i) \/ Acknowledge(i)
    \/ \E i \in Working, j \in Contender : UpdateTerm(i, j) \/ Vote(i, j) \/ Reply(i, j) \/ AppendEntries(j, i)
FairSpec == Init /\ [][Progress]_vars /\ WF_vars(Progress)

\* A single candidate is elected and commits its entry, even if a minority of the servers is down.
EventuallyCommitted == <>(committed # {})
=============================================================================
