----------------------- MODULE TraceMultiPaxosExtended ----------------------
(***************************************************************************)
(* Explains the trace logs of MultiPaxos replicas that may serve follower  *)
(* reads. TraceRaft.tla describes how a line is explained.                 *)
(***************************************************************************)
EXTENDS MultiPaxosExtended, TraceMultiPaxos

\* The same as DoRestart, but the disk may have an older commit.
RestartFromDisk(i, line) ==
    /\ MembersStep(i, line)
    /\ KeepRelayed
    /\ asking' = [asking EXCEPT ![i] = {}]
    /\ waiting' = [waiting EXCEPT ![i] = {}]
    /\ UNCHANGED <<incoming, retained>>

\* Replaces TraceStep.
ExtendedStep(i, line) ==
    LET named == line.action IN
    CASE named = "FollowerRead" -> FollowerRead(i, line.r)
      [] named = "RequestReadIndexes" -> RequestReadIndexes(i)
      [] named = "HandleReadIndexRequest" -> HandleReadIndexRequest(i)
      [] named = "HandleReadIndexResponse" -> HandleReadIndexResponse(i)
      [] named = "AnswerFollowerReads" -> AnswerFollowerReads(i)
      [] named = "AnswerReads" -> DoAnswerReads(i)
      [] named = "Phase1a" -> DoPhase1a(i)
      [] named = "Restart" -> RestartFromDisk(i, line)
      [] OTHER -> MembersStep(i, line) /\ Rest

\* A log shows a follower's read together with that follower.
WithSenders(i, reads) ==
    {IF \E x \in relayed[i] : x.read = q.read THEN q @@ (CHOOSE x \in relayed[i] : x.read = q.read) ELSE q : q \in reads}

\* Replaces TraceSeen.
ExtendedSeen(i) ==
    [asking |-> asking[i],
     waiting |-> waiting[i],
     reading |-> [reading[i] EXCEPT !.queue = WithSenders(i, @), !.batch = WithSenders(i, @)]] @@ MembersSeen(i)

TraceExtendedNext == UNCHANGED extendedVars
=============================================================================
