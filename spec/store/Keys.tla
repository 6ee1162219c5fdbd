-------------------------------- MODULE Keys --------------------------------
(***************************************************************************)
(* The store's keys on top of one group's log. A key expires by the time   *)
(* in the log, and every reply must agree with that time, although reads   *)
(* bypass the log. The parameter t of an action is the leader's clock. It  *)
(* is arbitrary in each step, which covers skew, jumps and changes of      *)
(* leader.                                                                 *)
(*                                                                         *)
(* A command is one step, because the log is linearizable and sessions     *)
(* execute it once. One client at a time also has a call of several steps: *)
(* a transaction with WATCH, a script, or KEYS. The transaction and the    *)
(* script read both keys, and move the value of "a", if it has one, to     *)
(* "b".                                                                    *)
(***************************************************************************)
EXTENDS Integers

CONSTANTS Value, Clock, Lifetime

VARIABLES
    keys,   \* keys[k]: a value and its expiry time. An expired key may still be stored.
    time,   \* the time in the log
    stamp,  \* the time of the last command. A copy of the keys knows only this time.
    call,   \* the call of several steps
    reply   \* the keys that the last step has shown to a client

vars == <<keys, time, stamp, call, reply>>

Key == {"a", "b"}
Never == 1000000
Missing == [value |-> 0, due |-> 0]
Empty == [k \in Key |-> Missing]
Max(x, y) == IF x > y THEN x ELSE y

At(stored, t) == [k \in Key |-> IF stored[k].due > t THEN stored[k] ELSE Missing]
Present(view) == {k \in Key : view[k] # Missing}
Moved(view) ==
    IF view.a = Missing THEN view ELSE [a |-> Missing, b |-> [value |-> view.a.value, due |-> Never]]

\* The keys according to the log.
View == At(keys, time)

NoCall ==
    [kind |-> "none",
     copy |-> Empty,     \* the keys that the call has read
     hasCopy |-> FALSE,
     clock |-> -1,       \* the leader's time, once the call has read it
     known |-> 0,        \* a time that the log has reached
     moments |-> {}]     \* history: Present(View) at each moment of the call

Init == keys = Empty /\ time = 0 /\ stamp = 0 /\ call = NoCall /\ reply = {}

Continue(c) ==
    call' = IF c.kind \in {"script", "scan"} THEN [c EXCEPT !.moments = @ \cup {Present(View')}] ELSE c

\* The time in the log never goes back.
Now(t) == Max(time, t)

Command(t, changed) == time' = Now(t) /\ stamp' = Now(t) /\ keys' = changed

\* Whether one of these keys has expired by the leader's clock, but not yet by the log.
IsEarly(names, t) == \E k \in names : At(keys, Now(t))[k] # View[k]

\* An early read waits for an entry with the leader's time. That entry is no command.
Query(names, t) ==
    /\ time' = IF IsEarly(names, t) THEN Now(t) ELSE time
    /\ UNCHANGED <<keys, stamp>>

-----------------------------------------------------------------------------
\* Single commands

\* SET with PX.
Set(k, v, life, t) ==
    /\ Command(t, [keys EXCEPT ![k] = [value |-> v, due |-> Now(t) + life]])
    /\ reply' = {} /\ Continue(call)

\* PEXPIRE.
Expire(k, life, t) ==
    /\ Command(t, IF keys[k].due > Now(t) THEN [keys EXCEPT ![k].due = Now(t) + life] ELSE keys)
    /\ reply' = {} /\ Continue(call)

\* MGET, or a short SCAN.
Read(names, t) ==
    /\ Query(names, t)
    /\ reply' = names \cap Present(At(keys, Now(t)))
    /\ Continue(call)

-----------------------------------------------------------------------------
\* Transactions

Matches(seen, t) == seen = At(keys, Now(t))

\* A move that was computed from the keys `seen` takes effect only if they are unchanged.
\* Without a value to move, it is a read. The comparison ends at the first difference.
Conditional(seen, t) ==
    /\ IF seen.a # Missing THEN Command(t, IF Matches(seen, t) THEN Moved(seen) ELSE keys)
       ELSE Query(IF At(keys, Now(t)).a = Missing THEN Key ELSE {"a"}, t)
    /\ reply' = IF Matches(seen, t) THEN Present(seen) ELSE {}

Watch(t) ==
    /\ call = NoCall
    /\ Query(Key, t)
    /\ call' = [NoCall EXCEPT !.kind = "watch", !.copy = At(keys, Now(t))]
    /\ reply' = Present(call'.copy)

Exec(t) == call.kind = "watch" /\ Conditional(call.copy, t) /\ call' = NoCall

-----------------------------------------------------------------------------
\* Scripts and KEYS run on any server's copy of the keys.

OnCopy == call.kind \in {"script", "scan"}
Quietly(c) == UNCHANGED <<keys, time, stamp>> /\ reply' = {} /\ Continue(c)

Begin(kind) == call = NoCall /\ Quietly([NoCall EXCEPT !.kind = kind])

ReadTime(t) == OnCopy /\ call.clock = -1 /\ Quietly([call EXCEPT !.clock = Now(t)])

\* A linearizable read of the whole state.
Look ==
    /\ OnCopy /\ ~ call.hasCopy
    /\ Quietly([call EXCEPT !.copy = At(keys, stamp), !.hasCopy = TRUE, !.known = Max(@, stamp)])

Seen == At(call.copy, Max(call.known, call.clock))
CopyIsEarly == Seen # At(call.copy, call.known)

\* The call has nothing to write, and answers from its copy.
Finish ==
    /\ OnCopy /\ call.hasCopy /\ call.clock # -1
    /\ ~ CopyIsEarly
    /\ call.kind = "script" => Seen.a = Missing
    /\ reply' = Present(Seen) /\ call' = NoCall
    /\ UNCHANGED <<keys, time, stamp>>

\* If its copy is early, KEYS writes the time to the log, and then looks again.
WriteTime(t) ==
    /\ call.kind = "scan" /\ call.hasCopy
    /\ Command(t, keys) /\ reply' = {}
    /\ Continue([call EXCEPT !.copy = Empty, !.hasCopy = FALSE, !.clock = time', !.known = time'])

\* A script that does not Finish submits its effects, and runs again after a conflict.
\* It may have seen anything, because a leader first tries its own copy, which may be stale.
Submit(seen, t) ==
    /\ call.kind = "script"
    /\ Conditional(seen, t)
    /\ Continue(IF Matches(seen, t) THEN NoCall ELSE [NoCall EXCEPT !.kind = "script"])

Guesses == {Empty, keys, View, Seen}

Next ==
    \/ \E k \in Key, v \in Value, life \in Lifetime, t \in Clock : Set(k, v, life, t)
    \/ \E k \in Key, life \in Lifetime, t \in Clock : Expire(k, life, t)
    \/ \E names \in SUBSET Key \ {{}}, t \in Clock : Read(names, t)
    \/ \E t \in Clock : Watch(t) \/ Exec(t) \/ ReadTime(t) \/ WriteTime(t)
    \/ \E kind \in {"script", "scan"} : Begin(kind)
    \/ Look \/ Finish
    \/ \E seen \in Guesses, t \in Clock : Submit(seen, t)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------

\* Only a write brings an expired key back.
ExpiredStayExpired == [][\A k \in Present(View') \ Present(View) : keys'[k] # keys[k]]_vars

\* A read shows the keys according to the log, so no later leader contradicts it.
ReadsShowTheLog ==
    [][\A names \in SUBSET Key, t \in Clock : Read(names, t) => reply' = names \cap Present(View')]_vars

\* So does a call that answers from a copy, for some moment of that call.
CopiesShowTheLog == [][Finish => reply' \in call.moments]_vars

\* A transaction or script changes nothing, or acts as if all of it ran at its place in the log.
MovesAreAtomic == [][call # NoCall /\ call' = NoCall => keys' \in {keys, Moved(At(keys, time'))}]_vars
=============================================================================
