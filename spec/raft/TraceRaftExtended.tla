-------------------------- MODULE TraceRaftExtended -------------------------
(***************************************************************************)
(* Explains the trace logs of Raft servers that may serve follower reads.  *)
(* TraceRaft.tla describes how a line is explained.                        *)
(***************************************************************************)
EXTENDS RaftExtended, TraceRaftLease

\* Replaces TraceStep.
ExtendedStep(i, line) ==
    LET named == line.action IN
    /\ CASE named = "FollowerRead" -> FollowerRead(i, line.r)
         [] named = "RequestReadIndex" -> RequestReadIndex(i, line.r)
         [] named = "HandleReadIndexRequest" -> HandleReadIndexRequest(i, line.j)
         [] named = "SendReadIndexes" -> SendReadIndexes(i)
         [] named = "HandleReadIndexResponse" -> HandleReadIndexResponse(i, line.j)
         [] named = "AnswerFollowerReads" -> AnswerFollowerReads(i)
         [] named = "AnswerReads" -> XAnswerReads(i)
         [] named = "Restart" -> XRestart(i)
         [] OTHER -> LeaseStep(i, line) /\ Upkeep
    /\ UNCHANGED sending

\* Replaces TraceEarlierStep.
ExtendedEarlierStep(i, line) == EarlierLeaseStep(i, line) /\ Upkeep

\* Replaces TraceSeen.
ExtendedSeen(i) == LeaseSeen(i) @@ [asking |-> asking[i], waiting |-> waiting[i]]

\* Replaces Leases. A server makes promises even if its lease time is 0.
TraceLeases == HaveLeases

TraceExtendedInit == ExtendedInit /\ sending = -1
TraceExtendedNext == UNCHANGED <<extendedVars, sending>>
=============================================================================
