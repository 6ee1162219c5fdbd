--------------------------- MODULE TraceLeaseClock --------------------------
(***************************************************************************)
(* Explains the logs in which a test records the turns of two real         *)
(* replicas with leases.                                                   *)
(***************************************************************************)
EXTENDS LeaseClock

CONSTANT Header

TraceElection == Header.Election
TraceDrift == Header.Drift

TraceStep(process, line) ==
    CASE line.action = "Restart" -> UNCHANGED vars
      [] line.action = "Pass" -> Pass(line.a, line.b)
      [] line.action = "LeaderTurn" -> LeaderTurn(line.hears, line.starts, line.serves)
      [] line.action = "FollowerTurn" -> FollowerTurn(line.hears)
      [] line.action = "Crash" -> Crash

TraceSeen(process) == [claim |-> claim, left |-> left, promise |-> promise]

TraceProperties(process) == [LeaseEndsFirst |-> LeaseEndsFirst']
=============================================================================
