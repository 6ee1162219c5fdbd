------------------------------ MODULE RaftLease ------------------------------
(***************************************************************************)
(* Raft with clocks, and reads without a round (thesis 6.4.1).  A leader   *)
(* that a majority has confirmed has a lease: until it ends, the leader    *)
(* answers reads at once.  That is safe as long as nobody else is elected  *)
(* meanwhile.  So a server that has heard from a leader votes for nobody   *)
(* for an election timeout (thesis 4.2.3).                                 *)
(*                                                                         *)
(* Everything in Raft.tla holds without clocks.  Here it does not: a lease *)
(* and the promises that it rests on are measured by different clocks, and *)
(* one that is too slow or too fast lets a leader answer what is no longer *)
(* true.  A constant says how far the clocks may drift apart.              *)
(*                                                                         *)
(* Time is counted down.  What is left of a lease, or of a promise, is all *)
(* that a server has to know of time.                                      *)
(***************************************************************************)
EXTENDS Raft

CONSTANTS
    \* @type: Set(SERVER);
    Promising,        \* the servers that run with leases; the others make no promises
    \* @type: Int;
    ElectionTimeout,  \* how long a server refuses to vote after it has heard from a leader, by its own clock
    \* @type: Int;
    LeaseTime,        \* how long a lease lasts, by the leader's clock
    \* @type: Int;
    Slowest,          \* the least that a clock advances in a unit of time
    \* @type: Int;
    Fastest           \* the most that a clock advances in a unit of time

VARIABLES
    \* @type: SERVER -> Int;
    promise,          \* promise[i]: how much longer server i refuses to vote
    \* @type: SERVER -> [left: Int, claim: Int, yielded: Bool];
    lease,            \* lease[i]: the time left on i's lease, the time that its current round would give, and whether it has given up leases
    \* @type: Set($message);
    permitted         \* the vote requests of successors that a leader has chosen (thesis 4.2.3); in the code, a flag in the message

leaseVars == <<promise, lease, permitted>>
timedVars == <<vars, leaseVars>>

\* Each server chooses its own times. A configuration may override these with shorter times for some servers.
TimeoutOf == [i \in Server |-> ElectionTimeout]
LeaseTimeOf == [i \in Server |-> LeaseTime]

\* The drift of the clocks is bounded, and a lease is shorter than an election timeout by that much.
ASSUME DriftAssumption ==
    /\ Slowest \in Nat /\ Fastest \in Nat /\ Slowest <= Fastest
    /\ \A i \in Server : LeaseTimeOf[i] * Fastest <= TimeoutOf[i] * Slowest

-----------------------------------------------------------------------------

\* The value of lease[i] on a new leader, and on every server that is not a leader.
NoLease == [left |-> 0, claim |-> 0, yielded |-> FALSE]

TimedInit ==
    /\ Init
    /\ promise = [i \in Server |-> 0]
    /\ lease = [i \in Server |-> NoLease]
    /\ permitted = {}

\* Counts a remaining time down, but not below 0.
After(left, while) == Max2(0, left - while)

\* How far a clock may advance in a unit of time.
Rates == Slowest .. Fastest

\* Time passes, for all servers, and each clock has its own rate. The rate may change at any time.
Elapse(d) ==
    /\ promise' = [i \in Server |-> After(promise[i], d[i])]
    /\ lease' = [i \in Server |-> [lease[i] EXCEPT !.left = After(@, d[i]), !.claim = After(@, d[i])]]
    /\ UNCHANGED <<vars, permitted>>

-----------------------------------------------------------------------------
\* Promises

\* A server does not run for election during its promise, because a candidate votes for itself.
TimedTimeout(i) ==
    /\ promise[i] = 0
    /\ Timeout(i)
    /\ UNCHANGED leaseVars

\* A server ignores PreVote requests during its promise, because it would not vote.
TimedHandleRequestPreVoteRequest(i, j) ==
    /\ promise[i] = 0
    /\ HandleRequestPreVoteRequest(i, j)
    /\ UNCHANGED leaseVars

\* During its promise, a server votes only for a successor that the leader has chosen.
TimedHandleRequestVoteRequest(i, j) ==
    /\ HandleRequestVoteRequest(i, j)
    /\ \/ votedFor'[i] = votedFor[i]
       \/ promise[i] = 0
       \/ \E m \in permitted : m.to = i /\ m.candidateId = j /\ m.term = currentTerm[i]
    /\ UNCHANGED leaseVars

\* Each request from the leader renews the follower's promise. A server without leases makes no promise, and its replies show that.
TimedHandleAppendEntriesRequest(i, j) ==
    /\ HandleAppendEntriesRequest(i, j)
    /\ promise' = [promise EXCEPT ![i] = IF leaderId'[i] = j /\ i \in Promising THEN TimeoutOf[i] ELSE @]
    /\ UNCHANGED <<lease, permitted>>

\* Promises are not durable, so a server that restarts assumes that it has just made one.
TimedRestart(i) ==
    /\ Restart(i)
    /\ promise' = [promise EXCEPT ![i] = IF i \in Promising THEN TimeoutOf[i] ELSE 0]
    /\ lease' = [lease EXCEPT ![i] = NoLease]
    /\ UNCHANGED permitted

-----------------------------------------------------------------------------
\* Leases

\* A lease counts from the start of the round, because every promise that confirms it is made later.
TimedStartReadRound(i) ==
    /\ StartReadRound(i)
    /\ lease' = [lease EXCEPT ![i].claim = IF lease[i].yielded \/ i \notin Promising THEN 0 ELSE LeaseTimeOf[i]]
    /\ UNCHANGED <<promise, permitted>>

\* A reply without a long enough promise confirms the reads, but the round gives leader i no lease.
TimedHandleAppendEntriesResponse(i, j) ==
    /\ HandleAppendEntriesResponse(i, j)
    /\ lease' = [lease EXCEPT ![i].claim = IF j \in Promising /\ TimeoutOf[j] >= TimeoutOf[i] THEN @ ELSE 0]
    /\ UNCHANGED <<promise, permitted>>

\* A majority has confirmed the round and promised not to vote, so the claim becomes the lease.
TimedAnswerReads(i) ==
    /\ AnswerReads(i)
    /\ lease' = [lease EXCEPT ![i].left = lease[i].claim, ![i].claim = 0]
    /\ UNCHANGED <<promise, permitted>>

\* Leader i answers read r at once, because no other server can have committed anything during its lease.
LeaseRead(i, r) ==
    /\ lease[i].left > 0
    /\ asked[r] = -1
    /\ commitIndex[i] = lastApplied[i]
    /\ Send(ReadResponse(r, lastApplied[i]))
    /\ asked' = [asked EXCEPT ![r] = Len(committed)]
    /\ UNCHANGED <<durableVars, electionVars, commitIndex, machineVars, leaderVars, elections, committed, leaseVars>>

\* Leader i needs a new round for its next lease.
EndLease(i) ==
    /\ lease' = [lease EXCEPT ![i].left = 0, ![i].claim = 0]
    /\ UNCHANGED <<promise, permitted>>

\* A leader that changes the voters gives up its lease, because the new voters may have promised nothing. It may get the next lease
\* before the change is committed, because a quorum of the new configuration overlaps every quorum of the previous one.
TimedReconfigure(i) ==
    /\ \/ \E j \in Server : AddServer(i, j)
       \/ \E j \in Removable : RemoveServer(i, j)
       \/ \E voters \in NewVoters : ChangeVoters(i, voters)
       \/ LeaveJoint(i)
    /\ EndLease(i)

\* A leader that sends TimeoutNow gives up leases for the rest of its term, because the message may still arrive after the leader has
\* aborted the transfer.
TimedSendTimeoutNow(i, j) ==
    /\ SendTimeoutNow(i, j)
    /\ lease' = [lease EXCEPT ![i] = [NoLease EXCEPT !.yielded = i \in Promising]]
    /\ UNCHANGED <<promise, permitted>>

\* The successor's vote requests are permitted, so promises do not block them. A server without leases does not mark its requests.
TimedHandleTimeoutNowRequest(i, j) ==
    /\ HandleTimeoutNowRequest(i, j)
    /\ permitted' = permitted \cup
           {m \in msgs' : i \in Promising /\ m.type = "RequestVoteRequest" /\ m.candidateId = i /\ m.term = currentTerm'[i]}
    /\ UNCHANGED <<promise, lease>>

\* A leader that is deposed or steps down loses its lease.
TimedUpdateTerm(i, t) ==
    /\ UpdateTerm(i, t)
    /\ lease' = [lease EXCEPT ![i] = NoLease]
    /\ UNCHANGED <<promise, permitted>>

TimedRetire(i) ==
    /\ Retire(i)
    /\ lease' = [lease EXCEPT ![i] = NoLease]
    /\ UNCHANGED <<promise, permitted>>

TimedLoseQuorum(i, heard) ==
    /\ LoseQuorum(i, heard)
    /\ lease' = [lease EXCEPT ![i] = NoLease]
    /\ UNCHANGED <<promise, permitted>>

-----------------------------------------------------------------------------

\* The other steps of Raft do not involve time.
Untimed ==
    /\ \/ \E i \in Server : ForgetLeader(i)
       \/ \E i \in Server : BecomeCandidate(i)
       \/ \E i, j \in Server : HandleRequestPreVoteResponse(i, j)
       \/ \E i, j \in Server : HandleRequestVoteResponse(i, j)
       \/ \E i \in Server : BecomeLeader(i)
       \/ \E i \in Server, v \in Value : ClientRequest(i, v)
       \/ \E i, j \in Server : AppendEntries(i, j)
       \/ \E i \in Server : AdvanceCommitIndex(i)
       \/ \E i \in Applying : Apply(i)
       \/ \E i \in Server, r \in Read : ClientRead(i, r)
       \/ \E i \in Compacting : TakeSnapshot(i)
       \/ \E i, j \in Server : InstallSnapshot(i, j)
       \/ \E i, j \in Server : HandleInstallSnapshotRequest(i, j)
       \/ \E i, j \in Server : HandleInstallSnapshotResponse(i, j)
       \/ \E i, j \in Server : AddLearner(i, j)
       \/ \E i, j \in Server : ForgetProgress(i, j)
       \/ \E i \in Server, j \in Transferable : TransferLeadership(i, j)
       \/ \E i \in Server : AbortTransfer(i)
    /\ UNCHANGED leaseVars

TimedNext ==
    \/ \E i \in Server : TimedTimeout(i)
    \/ \E i \in Server, t \in 1 .. MaxTerm : TimedUpdateTerm(i, t)
    \/ \E i, j \in Server : TimedHandleRequestPreVoteRequest(i, j)
    \/ \E i, j \in Server : TimedHandleRequestVoteRequest(i, j)
    \/ \E i, j \in Server : TimedHandleAppendEntriesRequest(i, j)
    \/ \E i, j \in Server : TimedHandleAppendEntriesResponse(i, j)
    \/ \E i \in Server : TimedStartReadRound(i)
    \/ \E i \in Server : TimedAnswerReads(i)
    \/ \E i \in Server, r \in Read : LeaseRead(i, r)
    \/ \E i \in Server : TimedReconfigure(i)
    \/ \E i \in Server : TimedRetire(i)
    \/ \E i, j \in Server : TimedSendTimeoutNow(i, j)
    \/ \E i, j \in Server : TimedHandleTimeoutNowRequest(i, j)
    \/ \E i \in Crashable : TimedRestart(i)
    \/ \E i \in Server, heard \in SUBSET Server : TimedLoseQuorum(i, heard)
    \/ Untimed
    \/ \E d \in [Server -> Rates] : Elapse(d)

TimedSpec == TimedInit /\ [][TimedNext]_timedVars

-----------------------------------------------------------------------------

\* Every variable has its declared type.
TimedTypeOK ==
    /\ TypeOK
    /\ promise \in [Server -> 0 .. ElectionTimeout]
    /\ lease \in [Server -> [left : 0 .. LeaseTime, claim : 0 .. LeaseTime, yielded : BOOLEAN]]
    /\ permitted \subseteq {m \in msgs : m.type = "RequestVoteRequest"}

\* As long as a lease lasts, nobody has been elected in a later term.
LeaseIsAlone == \A i \in Server : lease[i].left > 0 => \A e \in elections : e.term <= currentTerm[i]

\* As long as a lease lasts, its leader and the servers whose promises still run are a quorum of the leader's latest configuration.
LeaseHasQuorum == \A i \in Server : lease[i].left > 0 => Decides({i} \cup {j \in Server : promise[j] > 0}, Config(i))

\* Only a leader has a lease.
OnlyLeadersHaveLeases == \A i \in Server : state[i] # "Leader" => lease[i] = NoLease

\* Every successful reply to a leader is a fresh promise. That holds for learners too, because the leader may already count one as a voter.
RepliesArePromises ==
    [][\A m \in msgs' \ msgs :
        m.type = "AppendEntriesResponse" /\ m.success /\ m.from \in Promising => promise'[m.from] = TimeoutOf[m.from]]_msgs
=============================================================================
