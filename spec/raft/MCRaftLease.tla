----------------------------- MODULE MCRaftLease -----------------------------
(***************************************************************************)
(* The bounds for models of RaftLease, and broken operators for its bug    *)
(* models.                                                                 *)
(*                                                                         *)
(* A lease matters when there are two leaders: s1, and then s2 with the    *)
(* vote of s3. Clocks multiply the states, so the models allow little      *)
(* else.                                                                   *)
(***************************************************************************)
EXTENDS RaftLease, MCRaft

CONSTANT r1    \* the first read

\* Reads arrive in a fixed order, and go to s1.
ReadsInOrder == \A r \in Read : asked[r] # -1 => r = r1 \/ asked[r1] # -1
FirstReads == \A i \in Server : reading[i] # NoReading => i = s1

\* For random walks: one read at a time waits for a round, so that some reads are left for the lease.
LeasesAreUsed == \A i \in Server : Cardinality(reading[i].queue \cup reading[i].batch) <= 1

\* Only s3 grants votes and PreVotes.
ThirdVotes == \A m \in msgs : m.type \in {"RequestVoteResponse", "RequestPreVoteResponse"} => m.from = s3

\* Until s1 has begun a round of reads, s2 follows it, and nobody else has promised anything.
FirstLeads ==
    state[s1] = "Leader" /\ reading[s1].round = 0 =>
        /\ currentTerm[s2] <= 1 /\ state[s2] = "Follower" /\ transferee[s1] = Nil
        /\ \A i \in Server \ {s1, s2} : promise[i] = 0

\* The requests that leaders send.
Appends == {m \in msgs : m.type = "AppendEntriesRequest"}

\* s1 sends its first entry to s2, and asks s3 whether it still leads; s2 sends its log to s3.
FirstThenThird ==
    /\ \A m, n \in Appends : m.leaderId = n.leaderId /\ m.to = n.to => m = n
    /\ \A m \in Appends : m.to # s1 /\ (m.leaderId = s1 => m.round = IF m.to = s2 THEN 0 ELSE 1)

\* s1 sends its first entry, and its later requests confirm reads.
EntryThenRound == \A m \in Appends : m.leaderId = s1 => m.round = IF m.prevLogIndex = 0 THEN 0 ELSE 1

-----------------------------------------------------------------------------

\* Replaces TimedInit with a later state: s1 leads, its first entry is committed and on all disks,
\* and every message is lost.
Led ==
    /\ currentTerm = [i \in Server |-> 1]
    /\ votedFor = [i \in Server |-> s1]
    /\ log = [i \in Server |-> <<NoOpEntry(1)>>]
    /\ snapshot = [i \in Server |-> NoSnapshot]
    /\ state = [i \in Server |-> IF i = s1 THEN "Leader" ELSE "Follower"]
    /\ leaderId = [i \in Server |-> s1]
    /\ votesGranted = [i \in Server |-> {}]
    /\ commitIndex = [i \in Server |-> IF i = s1 THEN 1 ELSE 0]
    /\ lastApplied = commitIndex
    /\ machine = [i \in Server |-> <<>>]
    /\ nextIndex = [i \in Server |-> [j \in Server |-> IF i = s1 THEN 2 ELSE 1]]
    /\ matchIndex = [i \in Server |-> [j \in Server |-> IF i = s1 /\ j # s1 THEN 1 ELSE 0]]
    /\ transferee = [i \in Server |-> Nil]
    /\ reading = [i \in Server |-> NoReading]
    /\ msgs = {}
    /\ elections = {[term |-> 1, leader |-> s1]}
    /\ committed = <<[entry |-> NoOpEntry(1), term |-> 1]>>
    /\ asked = [r \in Read |-> -1]
    /\ promise = [i \in Server |-> 0]
    /\ lease = [i \in Server |-> NoLease]
    /\ permitted = {}

LedSpec == Led /\ [][TimedNext]_timedVars

\* A model of LedSpec sets this to TRUE, which tells the code's binding to start in that state too.
StartsLed == FALSE

\* From there on: s1 asks s3 whether it still leads, and s2 sends s3 its entry.
ThirdHears == \A m \in Appends : m.to = s3 /\ IF m.leaderId = s1 THEN m.round = 1 ELSE m.entries # <<>>

\* The only requests are those of the first round of reads.
OnlyRounds == \A m \in Appends : m.round = 1

\* As ThirdHears, where s2 itself has confirmed s1.
SecondHears ==
    \A m \in Appends :
        IF m.leaderId = s1 THEN m.to = s2 /\ m.round = 1 ELSE m.to = s3 /\ m.entries # <<>>

-----------------------------------------------------------------------------

\* A clock may stand still. Replaces Rates.
RatesBeyondBound == 0 .. Fastest

\* A lease counts from the reply. Replaces TimedAnswerReads.
LeaseFromReply(i) ==
    /\ AnswerReads(i)
    /\ lease' = [lease EXCEPT ![i].left = LeaseTime, ![i].claim = 0]
    /\ UNCHANGED <<promise, permitted>>

\* The reply of a server without leases counts like any other. Replaces
\* TimedHandleAppendEntriesResponse.
ReplyIsPromise(i, j) ==
    /\ HandleAppendEntriesResponse(i, j)
    /\ UNCHANGED leaseVars

\* A server that is a learner in its own log makes no promise. Replaces
\* TimedHandleAppendEntriesRequest.
LearnerPromisesNothing(i, j) ==
    /\ HandleAppendEntriesRequest(i, j)
    /\ promise' = [promise EXCEPT ![i] = IF leaderId'[i] = j /\ i \in Electors(Config(i)') THEN ElectionTimeout ELSE @]
    /\ UNCHANGED <<lease, permitted>>

\* A server gives its vote, although it has heard from a leader a moment ago. Replaces
\* TimedHandleRequestVoteRequest.
VoteInSpiteOfPromise(i, j) ==
    /\ HandleRequestVoteRequest(i, j)
    /\ UNCHANGED leaseVars

\* A server runs for election although it has just heard from a leader. Replaces TimedTimeout.
TimeoutInSpiteOfPromise(i) ==
    /\ Timeout(i)
    /\ UNCHANGED leaseVars

\* A server that restarts votes at once. Replaces TimedRestart.
RestartForgetsPromise(i) ==
    /\ Restart(i)
    /\ promise' = [promise EXCEPT ![i] = 0]
    /\ lease' = [lease EXCEPT ![i] = NoLease]
    /\ UNCHANGED permitted

\* A leader that hands over keeps its lease. Replaces TimedSendTimeoutNow.
HandOverKeepsLease(i, j) ==
    /\ SendTimeoutNow(i, j)
    /\ UNCHANGED leaseVars

\* A leader gets a new lease after it has sent TimeoutNow and aborted the transfer. Replaces
\* TimedSendTimeoutNow.
HandOverIsForgotten(i, j) ==
    /\ SendTimeoutNow(i, j)
    /\ lease' = [lease EXCEPT ![i] = NoLease]
    /\ UNCHANGED <<promise, permitted>>

\* A new leader answers at once, because a majority has just voted for it; it has committed nothing
\* in its term. Replaces LeaseRead.
ReadAfterElection(i, r) ==
    /\ state[i] = "Leader"
    /\ asked[r] = -1
    /\ ~HasCommittedInTerm(i)
    /\ Send(ReadResponse(r, lastApplied[i]))
    /\ asked' = [asked EXCEPT ![r] = Len(committed)]
    /\ UNCHANGED <<durableVars, electionVars, commitIndex, machineVars, leaderVars, elections, committed, leaseVars>>

\* A leader answers before it has applied what it knows to be committed. Replaces LeaseRead.
ReadUnapplied(i, r) ==
    /\ lease[i].left > 0
    /\ asked[r] = -1
    /\ Send(ReadResponse(r, lastApplied[i]))
    /\ asked' = [asked EXCEPT ![r] = Len(committed)]
    /\ UNCHANGED <<durableVars, electionVars, commitIndex, machineVars, leaderVars, elections, committed, leaseVars>>

\* A deposed leader keeps its lease. Replaces TimedUpdateTerm.
LeaseOutlastsTerm(i, t) ==
    /\ UpdateTerm(i, t)
    /\ UNCHANGED leaseVars

\* A leader that has lost its quorum keeps its lease. Replaces TimedLoseQuorum.
LoseQuorumKeepsLease(i, heard) ==
    /\ LoseQuorum(i, heard)
    /\ UNCHANGED leaseVars

\* A leader keeps its lease when it changes the voters. Replaces EndLease.
ChangeKeepsLease(i) == UNCHANGED leaseVars

\* A countdown goes below zero. Replaces After.
BelowZero(left, while) == left - while
=============================================================================
