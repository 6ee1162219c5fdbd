------------------------- MODULE MCClientSessionsBug -------------------------
(***************************************************************************)
(* Deliberate bugs for ClientSessions. Each model in bugs/ replaces an     *)
(* operator with a broken version, and must then violate a property. A     *)
(* label such as C1 names the mutant that puts the same bug into the code. *)
(***************************************************************************)
EXTENDS MCClientSessions

\* The leader assigns the serial number, so a retry gets a new number. Replaces EntryOf.
EntryOfNumbersIt(m, t) ==
    IF m.type = "RegisterRequest"
    THEN [type |-> "register", client |-> m.client, time |-> t]
    ELSE [type |-> "command", client |-> m.client, time |-> t,
          session |-> m.session, serial |-> Len(log) + Len(suffix) + 1, lowest |-> 1, op |-> m.op]

\* C1. Only the leader stores responses. The other servers execute commands without recording them.
\* Replaces Apply.
ApplyLeaderRemembers(s) ==
    /\ applied[s] < Len(log)
    /\ LET done == ApplyEntry(machine[s], log[applied[s] + 1], applied[s] + 1)
           forgot == [c \in Client |-> [done.machine.sessions[c] EXCEPT !.lowest = 0, !.responses = {}]]
       IN  /\ machine' = [machine EXCEPT ![s] = IF s = leader THEN done.machine ELSE [done.machine EXCEPT !.sessions = forgot]]
           /\ msgs' = IF s = leader THEN msgs \cup done.replies ELSE msgs
    /\ applied' = [applied EXCEPT ![s] = @ + 1]
    /\ UNCHANGED <<logVars, clientVars, historyVars>>

\* The leader looks for duplicates in its session table, but not in its unapplied entries. Replaces
\* IsPending.
PendingIsNotLookedFor(m) == FALSE

\* The leader replies with a predicted result as soon as it appends the command. Replaces
\* AppendEntry.
AppendEntryAnswers(c, t) ==
    /\ \E m \in msgs :
        /\ m.client = c /\ IsLogged(m)
        /\ ~ (Refuses /\ IsDuplicate(m))
        /\ Len(log) + Len(suffix) < MaxLog
        /\ suffix' = Append(suffix, EntryOf(m, t))
        /\ msgs' = (msgs \ {m}) \cup
               (IF m.type = "CommandRequest" THEN {Answer(c, m.serial, Len(machine[leader].value) + 1)} ELSE {})
    /\ UNCHANGED <<log, leader, machineVars, clientVars, historyVars>>

-----------------------------------------------------------------------------

\* C3. A command with an unknown session creates that session, and is executed. Replaces Unknown.
UnknownIsCreated(m, e) == Execute([m EXCEPT !.sessions[e.client] = [NoSession EXCEPT !.id = e.session]], e)

\* Clients choose their own ids, and do not register. Replaces Init.
InitUnregistered ==
    /\ log = <<>>
    /\ leader = First
    /\ suffix = <<>>
    /\ applied = [s \in Server |-> 0]
    /\ machine = [s \in Server |-> InitMachine]
    /\ session = [c \in Client |-> 1]
    /\ next = [c \in Client |-> 1]
    /\ outstanding = [c \in Client |-> {}]
    /\ msgs = {}
    /\ asked = {}
    /\ answers = {}

\* Only a client's first command creates a session, in an attempt to tell new clients from expired
\* clients. Replaces Unknown.
UnknownIsNewIfFirst(m, e) ==
    IF e.serial = 1 THEN UnknownIsCreated(m, e) ELSE [machine |-> m, replies |-> {SessionExpired(e.client, e.session)}]

\* The client chooses the session id, so an old registration recreates an expired session. Replaces
\* SessionId.
ClientsOwnId(e, i) == 1

\* C2. Sessions expire by the clock of the server that applies, not by the time in the entry.
\* Replaces Apply.
ApplyByLocalClock(s) ==
    /\ applied[s] < Len(log)
    /\ \E t \in Time :
        LET done == ApplyEntry(machine[s], [log[applied[s] + 1] EXCEPT !.time = t], applied[s] + 1)
        IN  /\ machine' = [machine EXCEPT ![s] = done.machine]
            /\ msgs' = IF s = leader THEN msgs \cup done.replies ELSE msgs
    /\ applied' = [applied EXCEPT ![s] = @ + 1]
    /\ UNCHANGED <<logVars, clientVars, historyVars>>

\* A command counts as new once its response has been discarded. Replaces WasExecuted.
OnlyKeptWasExecuted(x, n) == Kept(x, n) # {}

\* A duplicate gets a newly computed response. Replaces Repeat.
RepeatAnew(m, e) == [machine |-> m, replies |-> {Answer(e.client, e.serial, Len(m.value))}]

\* The session discards all responses before its newest command, even if the client still waits for
\* them. Replaces Renewed.
RenewedForgetsWaiting(x, e, responses, t) ==
    LET lowest == Max(x.lowest, e.serial)
    IN  [x EXCEPT !.lowest = lowest, !.active = t, !.responses = {r \in responses : r.serial >= lowest}]

\* A late duplicate lowers the session's lowest serial number again. Replaces Renewed.
RenewedGoesBack(x, e, responses, t) == [x EXCEPT !.lowest = e.lowest, !.active = t, !.responses = {r \in responses : r.serial >= e.lowest}]

\* Sessions expire one tick late. Replaces IsExpired.
IsExpiredLate(x, t) == t - x.active > Timeout

\* A command of an expired session runs in the client's next session. Replaces HasSession.
HasAnySession(m, e) == m.sessions[e.client].id # 0

\* The leader takes any pending request of the same client for a copy. Replaces IsFor.
IsOfSameClient(e, m) == e.client = m.client

\* The snapshot omits the sessions. Replaces InstallSnapshot.
InstallSnapshotWithoutSessions(s, r) ==
    /\ applied[s] < applied[r]
    /\ machine' = [machine EXCEPT ![s] = [machine[r] EXCEPT !.sessions = machine[s].sessions]]
    /\ applied' = [applied EXCEPT ![s] = applied[r]]
    /\ UNCHANGED <<logVars, clientVars, msgs, historyVars>>

\* A new leader removes committed entries. Replaces Elect.
ElectTakesBack(s, k) ==
    /\ s \in Electable
    /\ s # leader
    /\ k <= Len(log)
    /\ leader' = s
    /\ log' = SubSeq(log, 1, k)
    /\ suffix' = <<>>
    /\ UNCHANGED <<machineVars, clientVars, msgs, historyVars>>

\* A leader still leads after a restart, although it has applied nothing. Replaces RestartServer.
RestartServerLeadsOn(s) ==
    /\ s \in Crashable
    /\ machine' = [machine EXCEPT ![s] = InitMachine]
    /\ applied' = [applied EXCEPT ![s] = 0]
    /\ UNCHANGED <<logVars, clientVars, msgs, historyVars>>

-----------------------------------------------------------------------------

\* C4. The first leader does not ask whether it still leads. Replaces Confirmed.
LedOnce(s) == s \in {leader, First}

\* The leader answers a read before it has applied what is committed. Replaces KnownCommitted.
WhateverIsApplied(s) == applied[s]

\* A read returns the number of applied entries instead of the number of commands. Replaces AnswerRead.
AnswerReadCountsEntries(s, c) ==
    /\ \E m \in msgs :
        /\ m.client = c /\ m.type = "ReadRequest"
        /\ Confirmed(s)
        /\ applied[s] = KnownCommitted(s)
        /\ msgs' = (msgs \ {m}) \cup {Answer(c, m.serial, applied[s])}
    /\ UNCHANGED <<logVars, machineVars, clientVars, historyVars>>

\* The response to a read goes to any client. Replaces AnswerRead.
AnswerReadToAnybody(s, c) ==
    /\ \E m \in msgs :
        /\ m.type = "ReadRequest"
        /\ Confirmed(s)
        /\ applied[s] = KnownCommitted(s)
        /\ msgs' = (msgs \ {m}) \cup {Answer(c, m.serial, Len(machine[s].value))}
    /\ UNCHANGED <<logVars, machineVars, clientVars, historyVars>>

-----------------------------------------------------------------------------

\* A client uses another client's session. Replaces ReceiveSession.
ReceiveSessionOfAnybody(c) ==
    /\ \E m \in msgs :
        /\ m.type = "RegisterReply"
        /\ session' = [session EXCEPT ![c] = IF @ = 0 THEN m.session ELSE @]
        /\ msgs' = msgs \ {m}
    /\ UNCHANGED <<logVars, machineVars, next, outstanding, historyVars>>

\* C18. The client computes its lowest serial number by counting its commands, although reads use serial numbers too. Replaces Lowest.
LowestByCounting(c) == next[c] - Cardinality(outstanding[c] \cap Writes[c])

\* The client counts reads as awaited commands, so its session keeps responses for too long. Replaces Lowest.
LowestWithReads(c) == CHOOSE n \in outstanding[c] \cup {next[c]} : \A k \in outstanding[c] : n <= k

\* An answer also ends the wait for all earlier operations. Replaces ReceiveAnswer.
ReceiveAnswerCumulative(c) ==
    /\ \E m \in msgs :
        /\ m.client = c /\ m.type = "Answer"
        /\ outstanding' = [outstanding EXCEPT ![c] = {n \in @ : n > m.serial}]
        /\ msgs' = msgs \ {m}
    /\ UNCHANGED <<logVars, machineVars, session, next, historyVars>>

\* A client that sends more than the window allows. Replaces SendCommand.
SendCommandBeyondWindow(c) ==
    /\ next[c] \in Writes[c]
    /\ session[c] # 0
    /\ next' = [next EXCEPT ![c] = @ + 1]
    /\ outstanding' = [outstanding EXCEPT ![c] = @ \cup {next[c]}]
    /\ Ask(c, next[c])
    /\ Send(RequestFor(c, next[c]))
    /\ UNCHANGED <<logVars, machineVars, session, answers>>

\* After its session expires, a client retries its commands in a new session. Replaces
\* ReceiveExpired.
ReceiveExpiredAsksAgain(c) ==
    /\ \E m \in msgs :
        /\ m.client = c /\ m.type = "SessionExpired"
        /\ session' = [session EXCEPT ![c] = IF @ = m.session THEN 0 ELSE @]
        /\ msgs' = msgs \ {m}
    /\ UNCHANGED <<logVars, machineVars, next, outstanding, historyVars>>

\* A client that does not remember which serial numbers it has used. Replaces RestartClient.
RestartClientForgets(c) ==
    /\ c \in Forgetful
    /\ session' = [session EXCEPT ![c] = 0]
    /\ next' = [next EXCEPT ![c] = 1]
    /\ outstanding' = [outstanding EXCEPT ![c] = {}]
    /\ UNCHANGED <<logVars, machineVars, msgs, historyVars>>
=============================================================================
