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
      [] line.action = "Break" -> Break(line.part)
      [] line.action = "ArriveLate" -> ArriveLate(line.part)
      [] line.action = "Wait" -> Wait
      [] line.action = "Finish" -> next > Parts /\ HasWaited /\ UNCHANGED vars

TraceSeen(process) == [list |-> list]

TraceProperties(process) == [PartsStay |-> PartsStay']
=============================================================================
