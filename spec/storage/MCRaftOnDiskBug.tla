--------------------------- MODULE MCRaftOnDiskBug ---------------------------
(***************************************************************************)
(* Deliberate bugs for RaftOnDisk. Each model in bugs/ replaces an         *)
(* operator with a broken version, and must then violate a property. A     *)
(* label such as S2 names the mutant that puts the same bug into the code. *)
(***************************************************************************)
EXTENDS MCRaftOnDisk

\* A server goes beyond the model's last term. Replaces Timeout.
TimeoutCountsOn(i) ==
    /\ role[i] # "Leader"
    /\ NewTerm(i, memory[i].term + 1, "Candidate")

\* A leader times out and runs for election. Replaces Timeout.
TimeoutOfLeader(i) ==
    /\ memory[i].term < MaxTerm
    /\ NewTerm(i, memory[i].term + 1, "Candidate")

\* A server asks for votes in a term that is not yet on its disk. Replaces UpdateTerm.
UpdateTermAtOnce(i, j) ==
    /\ memory[j].term > memory[i].term
    /\ NewTerm(i, memory[j].term, "Follower")

\* A server may vote for a server that is not a candidate. Replaces MayVote.
MayVoteForAnybody(i, j) == memory[j].term = memory[i].term /\ UpToDate(j, i)

\* A server sends its vote before the vote is durable. Replaces VoteIsDurable.
VoteIsWritten(i) == TRUE

\* A server acknowledges an entry before it is durable. Replaces LogIsDurable.
LogIsWritten(i) == TRUE

\* A server takes commands whether it leads or not. Replaces ClientRequest.
ClientRequestOfAnybody(i) ==
    /\ memory[i].entry = 0
    /\ Appended(i, memory[i].term)
    /\ UNCHANGED <<disk, role, votes, acks, committed>>

\* A server passes on its entry whether it leads or not. Replaces AppendEntries.
AppendEntriesOfAnybody(i, j) ==
    /\ memory[j].term = memory[i].term
    /\ memory[i].entry # 0
    /\ memory[j].entry # memory[i].entry
    /\ Appended(j, memory[i].entry)
    /\ role' = [role EXCEPT ![j] = "Follower"]
    /\ UNCHANGED <<disk, votes, acks, committed>>

\* S2. The leader counts itself as soon as it has the entry, before it is durable. Replaces
\* CountItself.
CountItselfAtOnce(i) ==
    /\ role[i] = "Leader"
    /\ Acknowledges(i)

\* Term and vote are two records that are written together, with one sync for both. Replaces
\* TermParts.
BothAtOnce == {"term", "vote"}

\* The vote is written though the term is not durable yet. Replaces MayWriteVote.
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

\* Only the vote and the entry are on the disk. Replaces Partly.
TermIsForgotten(i, kept) ==
    [term |-> IF "term" \in kept THEN memory[i].term ELSE 0,
     vote |-> IF "vote" \in kept THEN memory[i].vote ELSE disk[i].vote,
     entry |-> IF "entry" \in kept THEN memory[i].entry ELSE disk[i].entry]
=============================================================================
