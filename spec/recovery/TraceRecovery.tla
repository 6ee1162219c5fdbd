---------------------------- MODULE TraceRecovery ---------------------------
(***************************************************************************)
(* Explains the logs in which tests record the decisions of the servers'   *)
(* recovery code. One log describes all servers. The protocol's views are  *)
(* arbitrary, so the log states them.                                      *)
(***************************************************************************)
EXTENDS Recovery

CONSTANT Header

VARIABLES
    logged,   \* the protocol's views
    result    \* the value that the latest question has in the specification

TraceNames == Header.Names
TraceInit == RecoveryInit /\ logged = <<>> /\ result = <<>>

\* The log determines every step.
TraceNext == UNCHANGED <<recoveryVars, logged, result>>

\* JSON has no sets.
SetsOf(lists) == [n \in DOMAIN lists |-> ItemsOf(lists[n])]
WithSets(x) == [x EXCEPT !.voters = SetsOf(@), !.electorates = SetsOf(@), !.learners = ItemsOf(@)]
LoggedStanding(x) == [WithSets(x) EXCEPT !.promised = ItemsOf(@)]

Decision(x) ==
    LET s == [x EXCEPT !.own = LoggedStanding(@), !.answers = {LoggedStanding(a) : a \in ItemsOf(@)}, !.gone = ItemsOf(@)]
    IN  [limits |-> LimitsOf(s), hasCaughtUp |-> HasSurveyed(s) /\ HasCaughtUp(s)]

Observation(i) ==
    [mode |-> mode[i], limits |-> Limits(i, logged),
     hears |-> {j \in Everyone \ {i} : j \notin unaware[i] /\ i \notin unaware[j]}]

Question(line) ==
    CASE line.action = "Decide" -> Decision(line.survey)
      [] line.action = "Observe" -> [i \in Everyone |-> Observation(i)]
      [] line.action = "Admit" ->
            [n \in DOMAIN line.headers |->
                Admits([line.limits EXCEPT !.candidates = ItemsOf(@), !.expected = ItemsOf(@)], line.term, line.headers[n])]

RecoveryAction(line) ==
    CASE line.action = "Start" ->
            /\ Start(line.i, LedgerOf(line.i), logged[line.i])
            /\ witnesses' = [witnesses EXCEPT ![line.i] = @ \cup ItemsOf(line.witnesses)]
      [] line.action = "Notice" -> Notice(line.i, line.j, logged)
      [] line.action = "Pass" -> Pass(line.i, logged)
      [] line.action = "Recover" -> Recover(line.i, logged)

TraceStep(process, line) ==
    CASE line.action = "Restart" -> TraceNext
      [] line.action \in {"Decide", "Observe", "Admit"} ->
            result' = Question(line) /\ UNCHANGED <<recoveryVars, logged>>
      [] line.action = "Views" ->
            /\ logged' = [i \in Everyone |-> WithSets(line.views[i])]
            /\ UNCHANGED <<recoveryVars, result>>
      [] line.action = "Answer" ->
            /\ Answer(line.i, line.j, logged)
            /\ MustForget(line.j, line.i) => line.forgot
            /\ UNCHANGED <<logged, result>>
      [] OTHER -> RecoveryAction(line) /\ UNCHANGED <<logged, result>>

TraceSeen(process) == [result |-> result]
=============================================================================
