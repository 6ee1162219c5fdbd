--------------------------- MODULE MCRaftOnDiskBug ---------------------------
(***************************************************************************)
(* What happens to Raft when a message leaves before what it says is       *)
(* durable.  Each operator here stands in for one of RaftOnDisk in a       *)
(* *_bug.cfg model (RaftOnDisk's name <- the name here), and the model     *)
(* must then be violated.  S2 is the number in the catalogue of mutants.   *)
(***************************************************************************)
EXTENDS MCRaftOnDisk

\* A server that stands for election without end, so that its terms leave those that the model has: in place of Timeout.
TimeoutCountsOn(i) ==
    /\ role[i] # "Leader"
    /\ NewTerm(i, memory[i].term + 1, "Candidate")

\* A server that leads stands for election all the same: in place of Timeout.
TimeoutOfLeader(i) ==
    /\ memory[i].term < MaxTerm
    /\ NewTerm(i, memory[i].term + 1, "Candidate")

\* A server asks for votes in a term that is not yet on its disk: in place of UpdateTerm.
UpdateTermAtOnce(i, j) ==
    /\ memory[j].term > memory[i].term
    /\ NewTerm(i, memory[j].term, "Follower")

\* A server votes for any that is in its term and not behind, whether it stands or not: in place of MayVote.
MayVoteForAnybody(i, j) == memory[j].term = memory[i].term /\ UpToDate(j, i)

\* The vote is not waited for: it leaves while it is being written. In place of VoteIsDurable.
VoteIsWritten(i) == TRUE

\* The entry is not waited for by anybody who acknowledges it: in place of LogIsDurable.
LogIsWritten(i) == TRUE

\* A server takes commands whether it leads or not: in place of ClientRequest.
ClientRequestOfAnybody(i) ==
    /\ memory[i].entry = 0
    /\ Appended(i, memory[i].term)
    /\ UNCHANGED <<disk, role, votes, acks, committed>>

\* A server passes on its entry whether it leads or not: in place of AppendEntries.
AppendEntriesOfAnybody(i, j) ==
    /\ memory[j].term = memory[i].term
    /\ memory[i].entry # 0
    /\ memory[j].entry # memory[i].entry
    /\ Appended(j, memory[i].entry)
    /\ role' = [role EXCEPT ![j] = "Follower"]
    /\ UNCHANGED <<disk, votes, acks, committed>>

\* S2. The leader counts itself as soon as it has the entry, before it is durable: in place of CountItself.
CountItselfAtOnce(i) ==
    /\ role[i] = "Leader"
    /\ Acknowledges(i)

\* Term and vote are two records that are written together, with one sync for both: in place of TermParts.
BothAtOnce == {"term", "vote"}

\* The vote is written though the term is not durable yet: in place of MayWriteVote.
NoWaitForTerm(i) == TRUE

\* A new vote is not written to the disk. Replaces VoteParts.
NoParts == {}

\* A server keeps its vote when it enters a new term. Replaces NewTerm.
NewTermKeepsVote(i, t, r) ==
    /\ memory' = [memory EXCEPT ![i].term = t]
    /\ dirty' = [dirty EXCEPT ![i] = @ \cup TermParts]
    /\ role' = [role EXCEPT ![i] = r]
    /\ UNCHANGED <<disk, votes, acks, committed>>

\* A leader still leads after a crash, although it may have lost its entry. Replaces Crash.
CrashKeepsRole(i, kept) ==
    /\ CanBeLeft(i, kept)
    /\ disk' = [disk EXCEPT ![i] = Partly(i, kept)]
    /\ memory' = [memory EXCEPT ![i] = Partly(i, kept)]
    /\ dirty' = [dirty EXCEPT ![i] = {}]
    /\ UNCHANGED <<role, votes, acks, committed>>

\* A candidate's log must be newer than the voter's, so equal logs elect nobody. Replaces UpToDate.
StrictlyNewer(i, j) == memory[i].entry > memory[j].entry

\* Only the vote and the entry are on the disk: in place of Partly.
TermIsForgotten(i, kept) ==
    [term |-> IF "term" \in kept THEN memory[i].term ELSE 0,
     vote |-> IF "vote" \in kept THEN memory[i].vote ELSE disk[i].vote,
     entry |-> IF "entry" \in kept THEN memory[i].entry ELSE disk[i].entry]
=============================================================================
