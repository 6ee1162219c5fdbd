----------------------------- MODULE RaftObserved -----------------------------
(***************************************************************************)
(* Judges any Raft by what its servers show: term, role, log and commit    *)
(* index.  Observe accepts every change of one server, and keeps the       *)
(* history that the rules need.  The Raft kit calls it for each step of    *)
(* the runs that it confirms.                                              *)
(*                                                                         *)
(* The kit prints the comment above a rule when the rule is broken.        *)
(***************************************************************************)
EXTENDS Integers, FiniteSets, Sequences, TLC

CONSTANT Server

VARIABLES
    currentTerm, state, log, commitIndex,  \* as in Figure 2, for each server
    applied,    \* applied[i]: the commands in the state machine of server i
    committed,  \* each entry that some server has called committed, with that server's term
    past,       \* what RaftLog knows about votes and acknowledgements, as far as the states reveal it
    last        \* the server that took the last step, and whether that was a restart

vars == <<currentTerm, state, log, commitIndex, applied, committed, past, last>>

Quorum == {Q \in SUBSET Server : 2 * Cardinality(Q) > Cardinality(Server)}

\* Whether server i takes the servers Q for a majority. RaftService overrides this.
IsQuorum(i, Q) == Q \in Quorum

CommittedEntries == [n \in DOMAIN committed |-> committed[n].entry]

\* Only definitions without bounds are used, so Entry, MaxTerm and MaxIndex do not matter.
Log == INSTANCE RaftLog WITH
    Entry <- {}, MaxTerm <- 0, MaxIndex <- 0, voted <- [i \in Server |-> past.ran[i] = currentTerm[i]],
    votes <- past.votes, written <- past.written, held <- past.held, committed <- CommittedEntries

Min2(a, b) == IF a < b THEN a ELSE b

\* The length of the longest common prefix of two logs.
Common(r, s) ==
    LET shorter == Min2(Len(r), Len(s))
    IN  CHOOSE n \in 0 .. shorter : (n = shorter \/ r[n + 1] # s[n + 1]) /\ Log!First(r, n) = Log!First(s, n)

\* The entries of a log that a commit index covers.
Covered(entries, index) == Log!First(entries, Min2(index, Len(entries)))

Stamped(entries, t) == [n \in DOMAIN entries |-> [entry |-> entries[n], term |-> t]]

-----------------------------------------------------------------------------

Init ==
    /\ currentTerm = [i \in Server |-> 0]
    /\ state = [i \in Server |-> "Follower"]
    /\ log = [i \in Server |-> <<>>]
    /\ commitIndex = [i \in Server |-> 0]
    /\ applied = [i \in Server |-> <<>>]
    /\ committed = <<>>
    /\ past = [leaders |-> {}, ran |-> [i \in Server |-> -1], votes |-> [i \in Server |-> {}], written |-> 0 :> <<>>,
               held |-> [i \in Server |-> Log!Nothing]]
    /\ last = [server |-> CHOOSE i \in Server : TRUE, event |-> "start"]

\* Messages are not visible, so every server counts whose state lets it take RaftLog's Vote(j, c).
PossibleVotes(c, ran) ==
    IF state'[c] # "Candidate" THEN {}
    ELSE {c} \cup (IF currentTerm'[c] = currentTerm[c] THEN past.votes[c] ELSE {})
             \cup {j \in Server : currentTerm'[j] = currentTerm'[c] /\ ran[j] # currentTerm'[c] /\ Log!UpToDate(log'[c], log'[j])}

\* Likewise, a server may have acknowledged every entry that it has held in the leader's term.
PossiblyHeld(l) ==
    IF state'[l] # "Leader" THEN Log!Nothing
    ELSE [j \in Server |-> Log!Max2(past.held[l][j], IF currentTerm'[j] = currentTerm'[l] THEN Common(log'[l], log'[j]) ELSE 0)]

\* Server i now shows the record `seen`. The event is "start", "restart" or "step".
Observe(i, event, seen) ==
    LET known == Covered(seen.log, seen.commitIndex)
        ran   == IF seen.state = "Candidate" THEN [past.ran EXCEPT ![i] = seen.term] ELSE past.ran
        leads == seen.state = "Leader"
    IN  /\ currentTerm' = [currentTerm EXCEPT ![i] = seen.term]
        /\ state' = [state EXCEPT ![i] = seen.state]
        /\ log' = [log EXCEPT ![i] = seen.log]
        /\ commitIndex' = [commitIndex EXCEPT ![i] = seen.commitIndex]
        /\ applied' = [applied EXCEPT ![i] = seen.applied]
        /\ committed' = committed \o Stamped(SubSeq(known, Len(committed) + 1, Len(known)), seen.term)
        /\ past' = [leaders |-> past.leaders \cup (IF leads THEN {[term |-> seen.term, server |-> i]} ELSE {}),
                    ran     |-> ran,
                    votes   |-> [c \in Server |-> PossibleVotes(c, ran)],
                    written |-> IF leads THEN (seen.term :> seen.log) @@ past.written ELSE past.written,
                    held    |-> [l \in Server |-> PossiblyHeld(l)]]
        /\ last' = [server |-> i, event |-> event]

-----------------------------------------------------------------------------
(* The first level is Figure 3 of the paper. Every Raft must satisfy it.   *)

\* Election Safety (section 5.2): a term has at most one leader.
ElectionSafety == \A l \in past.leaders, i \in Server : state[i] = "Leader" /\ currentTerm[i] = l.term => i = l.server

\* Leader Append-Only (section 5.3): a leader only appends to its log.
LeaderAppendOnly ==
    [][\A i \in Server : state[i] = "Leader" /\ state'[i] = "Leader" /\ currentTerm'[i] = currentTerm[i] => Log!IsPrefix(log[i], log'[i])]_log

\* Log Matching (section 5.3): two logs with the same term at an index are identical up to that index.
LogMatching == Log!LogMatching

\* Leader Completeness (section 5.4): a committed entry is in the log of every later leader.
LeaderCompleteness ==
    \A i \in Server : state[i] = "Leader" =>
        \A n \in DOMAIN committed : committed[n].term < currentTerm[i] => n <= Len(log[i]) /\ log[i][n] = committed[n].entry

\* State Machine Safety (section 5.4.3): servers never commit or apply different entries at the same index, and apply only committed entries.
StateMachineSafety ==
    \A i \in Server :
        /\ Log!IsPrefix(Covered(log[i], commitIndex[i]), CommittedEntries)
        /\ \A j \in Server : Len(applied[i]) <= Len(applied[j]) => Log!IsPrefix(applied[i], applied[j])
        /\ \A k \in DOMAIN applied[i] : \E n \in DOMAIN committed : committed[n].entry.value = applied[i][k]

\* Progress (section 2): once faults end and a majority is up, each of these servers commits and applies a new command.
AllHaveCommitted(up, commands) ==
    \A i \in up : \E n \in DOMAIN Covered(log[i], commitIndex[i]) : log[i][n].value \in commands

AllHaveApplied(up, commands) == \A i \in up : \E k \in DOMAIN applied[i] : applied[i][k] \in commands

-----------------------------------------------------------------------------
(* The second level holds each step to the guards and effects of RaftLog's *)
(* actions.  One step of the code may be several of those actions.         *)

Steps(i)    == last'.server = i /\ last'.event = "step"
Restarts(i) == last'.server = i /\ last'.event = "restart"
Becomes(i, role) == Steps(i) /\ state'[i] = role /\ (state[i] # role \/ currentTerm'[i] # currentTerm[i])

\* A leader may commit and step down in one step.
Leads(i) == state'[i] = "Leader" \/ (state[i] = "Leader" /\ currentTerm'[i] = currentTerm[i])
CommitsFirst(i) == (Steps(i) \/ Restarts(i)) /\ Len(committed') > Len(committed)
LeadersLog(t) == IF t \in DOMAIN past.written THEN past.written[t] ELSE <<>>

\* UpdateTerm (Figure 2): a server's term never decreases, not even in a restart.
TermNeverDecreases == [][\A i \in Server : currentTerm'[i] >= currentTerm[i]]_vars

\* StartElection (section 5.2): a candidate starts a new term.
CandidateStartsNewTerm == [][\A i \in Server : Becomes(i, "Candidate") => currentTerm'[i] > currentTerm[i]]_vars

\* BecomeLeader (sections 5.2 and 5.4.1): a candidate needs a majority of votes in its term, from servers whose logs are not more up-to-date.
ElectedByMajority ==
    [][\A i \in Server : Becomes(i, "Leader") => currentTerm'[i] = currentTerm[i] /\ IsQuorum(i, past.votes[i])]_vars

\* ClientRequest (section 5.3): a leader's new entries have its current term.
LeaderWritesOwnTerm ==
    [][\A i \in Server : Steps(i) /\ state'[i] = "Leader" =>
        \A n \in Common(log[i], log'[i]) + 1 .. Len(log'[i]) : log'[i][n].term = currentTerm'[i]]_vars

\* AppendEntries (section 5.3): a follower takes entries only from the leader of its term, and its log is then a prefix of that leader's log.
FollowerCopiesLeader ==
    [][\A i \in Server : Steps(i) /\ ~ Leads(i) /\ ~ Log!IsPrefix(log'[i], log[i]) =>
        Log!IsPrefix(log'[i], LeadersLog(currentTerm'[i]))]_vars

\* AppendEntries (Figure 2): a follower deletes an entry only if it conflicts with the log of the leader of its term.
DeletesOnlyConflicts ==
    [][\A i \in Server : Steps(i) /\ ~ Log!IsPrefix(log[i], log'[i]) =>
        /\ currentTerm'[i] \in DOMAIN past.written
        /\ Common(log[i], log'[i]) >= Common(log[i], LeadersLog(currentTerm'[i]))]_vars

\* Commit (section 5.3): a leader commits an entry only after a majority has stored it in the leader's term.
CommitsWithMajority ==
    [][\A i \in Server : CommitsFirst(i) /\ Leads(i) =>
        \* The leader may change the members in the same step.
        \E Q \in {Log!Holders(i, Len(committed'))} : IsQuorum(i, Q) \/ IsQuorum(i, Q)']_vars

\* Commit (section 5.4.2, Figure 8): a leader counts replicas only for entries of its own term, unless all servers have the entry.
CommitsOwnTerm ==
    [][\A i \in Server : CommitsFirst(i) /\ Leads(i) =>
        log'[i][Len(committed')].term = currentTerm'[i] \/ Log!Holders(i, Len(committed')) = Server]_vars

\* Commit (Figure 2): a follower commits only entries that a leader has committed.
OnlyLeaderCommits == [][\A i \in Server : CommitsFirst(i) => Leads(i)]_vars

\* Commit (Figure 2): the commit index stays within the log.
CommitIndexWithinLog == \A i \in Server : commitIndex[i] <= Len(log[i])

\* Commit (Figure 2): the commit index decreases only in a restart.
CommitIndexNeverDecreases == [][\A i \in Server : Steps(i) => commitIndex'[i] >= commitIndex[i]]_vars

\* Restart (Figure 2): the log is on stable storage, so a restart keeps it.
RestartKeepsLog == [][\A i \in Server : Restarts(i) => log'[i] = log[i]]_vars

\* Restart (section 5.2): a server is not a leader after a restart.
RestartEndsLeadership == [][\A i \in Server : Restarts(i) => state'[i] # "Leader"]_vars

\* Election restriction (section 5.4.1): a server that lacks a committed entry cannot get a majority of votes.
OnlyCompleteLogsCanWin ==
    last.event # "start" =>
        \A i \in Server : Log!IsPrefix(CommittedEntries, log[i]) \/ ~ IsQuorum(i, {j \in Server : Log!UpToDate(log[i], log[j])})
=============================================================================
