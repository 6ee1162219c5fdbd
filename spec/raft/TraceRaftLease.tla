---------------------------- MODULE TraceRaftLease ----------------------------
(***************************************************************************)
(* Adds leases (thesis 6.4.1) and pipelining to TraceRaft. With leases, a  *)
(* line can report that time has passed on a server's clock. Clock drift   *)
(* is not checked, because each log knows only one clock. With pipelining, *)
(* a line reports how many entries the leader sends.                       *)
(***************************************************************************)
EXTENDS RaftLease, TraceRaft

VARIABLE
    sending    \* the number of entries that the line sends, or -1 without pipelining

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
      [] named \in {"AddServer", "RemoveServer", "ChangeVoters", "LeaveJoint"} -> RaftStep(i, line) /\ EndLease(i)
      [] named = "Retire" -> TimedRetire(i)
      [] named = "SendTimeoutNow" -> TimedSendTimeoutNow(i, line.j)
      [] named = "HandleTimeoutNowRequest" -> TimedHandleTimeoutNowRequest(i, line.j)
      [] named = "Restart" -> TimedRestart(i)
      [] named = "Elapse" -> Elapse([j \in Server |-> IF j = i THEN line.d ELSE 0])
      [] OTHER -> RaftStep(i, line) /\ UNCHANGED leaseVars

\* Replaces TraceStep.
LeaseStep(i, line) ==
    /\ IF HaveLeases THEN TimedStep(i, line) ELSE RaftStep(i, line) /\ UNCHANGED leaseVars
    /\ UNCHANGED sending

\* A line that follows the rule of an earlier release is rejected, and these definitions only add a note to the report. Servers now mark
\* their changes of voters as revised, so a note cannot excuse their bugs.
TraceEarlierRule(i, line) ==
    LET advice == " If such a release wrote this log, validate it with that release. In any other server, this is a bug." IN
    CASE "revised" \in DOMAIN line -> ""
      [] line.taken /\ HaveLeases ->
            "This leader keeps its lease at a change of voters, as Lockstep 0.2.1 and earlier did. That is unsafe." \o advice
      [] ~line.taken /\ line.action = "RemoveServer" /\ line.j \in Config(i).learners /\ ~HaveLeases ->
            "This leader refuses to remove a learner, as Lockstep 0.1.0 did." \o advice
      [] OTHER -> ""

\* A change of voters that keeps the lease.
EarlierLeaseStep(i, line) ==
    /\ CASE line.action = "AddServer" -> AddServer(i, line.j)
         [] line.action = "RemoveServer" -> RemoveServer(i, line.j)
         [] line.action = "ChangeVoters" -> ChangeVoters(i, SetOf(line.voters))
         [] line.action = "LeaveJoint" -> LeaveJoint(i)
         [] OTHER -> FALSE
    /\ UNCHANGED <<leaseVars, sending>>

TraceEarlierStep(i, line) == EarlierLeaseStep(i, line)

\* Replaces TraceSeen.
LeaseSeen(i) == RaftSeen(i) @@ [promise |-> promise[i], lease |-> lease[i]]

\* Replaces TraceGiven, Pipelining and Lengths.
LeaseGiven(line) == RaftGiven(line) @@ [sending |-> IF "n" \in DOMAIN line THEN line.n ELSE -1]

LeasePipelining == sending >= 0

LeaseLengths(i, j) ==
    LET most == Min2(MaxEntries, LastIndex(i) + 1 - nextIndex[i][j])
    IN  IF sending < 0 THEN {most} ELSE {sending} \cap 0 .. most

LeaseInit == TimedInit /\ sending = -1
LeaseNext == UNCHANGED <<timedVars, sending>>
=============================================================================
