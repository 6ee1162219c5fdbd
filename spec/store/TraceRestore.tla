---------------------------- MODULE TraceRestore ----------------------------
(***************************************************************************)
(* Explains the logs in which a test records the writes of a real restore. *)
(***************************************************************************)
EXTENDS Restore

CONSTANT Header

TraceParts == Header.Parts

TraceStep(process, line) ==
    CASE line.action = "Restart" -> UNCHANGED vars
      [] line.action = "Send" -> Send(line.part)
      [] line.action = "Execute" -> Execute
      [] line.action = "TimeOut" -> TimeOut
      [] line.action = "ExecuteLate" -> ExecuteLate([part |-> line.part, mark |-> line.mark])
      [] line.action = "Finish" -> next > Parts /\ UNCHANGED vars

TraceSeen(process) == [list |-> list]

TraceProperties(process) == [PartsStay |-> PartsStay']
=============================================================================
