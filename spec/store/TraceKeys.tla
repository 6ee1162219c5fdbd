------------------------------ MODULE TraceKeys -----------------------------
(***************************************************************************)
(* Explains the logs in which a test records the commands of Redis clients *)
(* on a real cluster. Each line shows every server's keys.                 *)
(***************************************************************************)
EXTENDS Keys

CONSTANT Header

TraceStep(process, line) ==
    CASE line.action = "Restart" -> UNCHANGED vars
      [] line.action = "Set" -> Set(line.k, line.v, line.life, line.t)
      [] line.action = "Expire" -> Expire(line.k, line.life, line.t)
      [] line.action = "Read" -> Read({line.keys[n] : n \in DOMAIN line.keys}, line.t)
      [] line.action = "Watch" -> Watch(line.t)
      [] line.action = "Exec" -> Exec(line.t)
      [] line.action = "Begin" -> Begin(line.kind)
      [] line.action = "ReadTime" -> ReadTime(line.t)
      [] line.action = "Look" -> Look
      [] line.action = "Finish" -> Finish
      [] line.action = "WriteTime" -> WriteTime(line.t)
      [] line.action = "Submit" -> Submit(line.expected, line.t)

TraceSeen(process) ==
    [servers |-> [n \in 1 .. Header.Servers |-> [time |-> time, keys |-> View]], reply |-> reply]
=============================================================================
