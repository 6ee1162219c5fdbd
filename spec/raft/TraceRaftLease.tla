---------------------------- MODULE TraceRaftLease ----------------------------
(***************************************************************************)
(* The logs of running servers of Raft, which may have leases (thesis      *)
(* 6.4.1): then a line can say that time has passed on a server's clock.   *)
(* How clocks drift apart is in no log, as each speaks of its own alone.   *)
(* A leader that does not wait for answers says how many entries it sends. *)
(***************************************************************************)
EXTENDS RaftLease, TraceRaft

VARIABLE
    sending    \* how many entries that are, in the step of a line; -1: its server waits, as those of older versions do

HaveLeases == "LeaseTime" \in DOMAIN Header
TracePromising == IF HaveLeases THEN TraceServer ELSE {}
TraceElectionTimeout == IF HaveLeases THEN Header.ElectionTimeout ELSE 0
TraceLeaseTime == IF HaveLeases THEN Header.LeaseTime ELSE 0

\* The action that a line names, where servers have leases.
TimedStep(i, line) ==
    LET named == line.action IN
    CASE named = "Timeout" -> TimedTimeout(i)
      [] named = "UpdateTerm" -> TimedUpdateTerm(i, line.t)
      [] named = "HandleRequestPreVoteRequest" -> TimedHandleRequestPreVoteRequest(i, line.j)
      [] named = "HandleRequestVoteRequest" -> TimedHandleRequestVoteRequest(i, line.j)
      [] named = "HandleAppendEntriesRequest" -> TimedHandleAppendEntriesRequest(i, line.j)
      [] named = "HandleAppendEntriesResponse" -> TimedHandleAppendEntriesResponse(i, line.j)
      [] named = "StartReadRound" -> TimedStartReadRound(i)
      [] named = "AnswerReads" -> TimedAnswerReads(i)
      [] named = "LeaseRead" -> LeaseRead(i, line.r)
      [] named = "LoseQuorum" -> TimedLoseQuorum(i, SetOf(line.heard))
      [] named = "Retire" -> TimedRetire(i)
      [] named = "SendTimeoutNow" -> TimedSendTimeoutNow(i, line.j)
      [] named = "HandleTimeoutNowRequest" -> TimedHandleTimeoutNowRequest(i, line.j)
      [] named = "Restart" -> TimedRestart(i)
      [] named = "Elapse" -> Elapse([j \in Server |-> IF j = i THEN line.d ELSE 0])
      [] OTHER -> RaftStep(i, line) /\ UNCHANGED leaseVars

\* In place of TraceStep.
LeaseStep(i, line) ==
    /\ IF HaveLeases THEN TimedStep(i, line) ELSE RaftStep(i, line) /\ UNCHANGED leaseVars
    /\ UNCHANGED sending

\* In place of TraceSeen.
LeaseSeen(i) == RaftSeen(i) @@ [promise |-> promise[i], lease |-> lease[i]]

\* In place of TraceGiven, Pipelining and Lengths.
LeaseGiven(line) == RaftGiven(line) @@ [sending |-> IF "n" \in DOMAIN line THEN line.n ELSE -1]

LeasePipelining == sending >= 0

LeaseLengths(i, j) ==
    LET most == Min2(MaxEntries, LastIndex(i) + 1 - nextIndex[i][j])
    IN  IF sending < 0 THEN {most} ELSE {sending} \cap 0 .. most

LeaseInit == TimedInit /\ sending = -1
LeaseNext == UNCHANGED <<timedVars, sending>>
=============================================================================
