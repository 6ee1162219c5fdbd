--------------------------- MODULE TraceLogFolder ---------------------------
(***************************************************************************)
(* Explains the logs in which tests record the system calls of a server's  *)
(* disk. A log is a tree: Branch saves the state before a fault, and       *)
(* Return goes back to that state.                                         *)
(***************************************************************************)
EXTENDS LogFolder

CONSTANT Header

VARIABLE saved

NoChanges(values) == {}
TraceInit == Init /\ saved = <<>>

\* The log determines every step.
TraceNext == UNCHANGED <<vars, saved>>

Return ==
    LET s == Head(saved)
    IN  /\ cache' = s[1] /\ disk' = s[2] /\ torn' = s[3] /\ damaged' = s[4]
        /\ server' = s[5] /\ promised' = s[6] /\ latest' = s[7]
        /\ saved' = Tail(saved)

Step(line) ==
    CASE line.action = "Restart" -> UNCHANGED vars
      [] line.action = "Start" -> Start /\ promised' = line.values
      [] line.action = "Refuse" -> Refuse
      [] line.action = "Submit" -> Submit(line.change)
      [] line.action = "Acknowledge" -> Acknowledge
      [] line.action = "SystemCall" -> SystemCall
      [] line.action = "Kill" -> Kill
      [] line.action = "PowerFails" -> PowerFails
      [] line.action = "Damage" -> Damage

TraceStep(process, line) ==
    CASE line.action = "Branch" ->
            saved' = <<files \o <<server, promised, latest>>>> \o saved /\ UNCHANGED vars
      [] line.action = "Return" -> Return
      [] OTHER -> Step(line) /\ UNCHANGED saved

\* A set, because a log may omit fields of a record, which would hide a missing file.
Listing(folder) == {<<f, folder[f]>> : f \in {g \in File : Exists(folder[g])}}
TraceSeen(process) == [cache |-> Listing(cache), disk |-> Listing(disk), torn |-> torn]

TraceProperties(process) ==
    [NothingIsLost |-> NothingIsLost', OpensUnlessDamaged |-> OpensUnlessDamaged']
=============================================================================
