------------------------------ MODULE Upgrades ------------------------------
(***************************************************************************)
(* Servers of different releases in one cluster. A release is a version of *)
(* the store, or of a state machine of the library. No running server may  *)
(* have an entry that it cannot read.                                      *)
(*                                                                         *)
(* The protocol is reduced to this: any server may append an entry, and    *)
(* may send the entries that it has to any other.                          *)
(***************************************************************************)
EXTENDS Integers

CONSTANTS
    Server,
    Founders,  \* the first members. The other servers may be added at any time
    Releases   \* release r supports the log formats 1 .. r

Format == 1 .. 3

ASSUME Releases \subseteq Format

VARIABLES
    node,    \* the memory of each server
    folder,  \* its durable state
    newest,  \* the newest release that it has ever run
    msgs

vars == <<node, folder, newest, msgs>>

Max(a, b) == IF a > b THEN a ELSE b

NewFolder ==
    [enabled |-> 1,
     holds |-> 1]  \* the newest format among the entries

Accepts(release, enabled) == enabled <= release

Started(i, release, stored) ==
    [release |-> release, running |-> Accepts(release, stored.enabled),
     enabled |-> stored.enabled, holds |-> stored.holds,
     known |-> [j \in Server |-> IF j = i THEN release ELSE 1]]  \* the releases of all servers

Init ==
    LET oldest == CHOOSE r \in Releases : \A other \in Releases : r <= other
    IN  /\ node = [i \in Server |-> Started(i, oldest, NewFolder)]
        /\ folder = [i \in Server |-> NewFolder]
        /\ newest = [i \in Server |-> oldest]
        /\ msgs = {}

-----------------------------------------------------------------------------
\* Server i crashes or stops, and starts with release r, which may be older.
Start(i, r) ==
    /\ node' = [node EXCEPT ![i] = Started(i, r, folder[i])]
    /\ newest' = [newest EXCEPT ![i] = Max(@, r)]
    /\ UNCHANGED <<folder, msgs>>

AllSupport(i, members, f) == i \in members /\ \A j \in members : node[i].known[j] >= f

Enable(i, members, f) ==
    /\ node[i].running /\ f > node[i].enabled
    /\ AllSupport(i, members, f) \/ f <= node[i].holds
    /\ node' = [node EXCEPT ![i].enabled = f]
    /\ UNCHANGED <<folder, newest, msgs>>

Admits(i, f) == f <= node[i].enabled

AppendEntry(i, f) ==
    /\ node[i].running /\ f <= node[i].release /\ Admits(i, f)
    /\ node' = [node EXCEPT ![i].holds = Max(@, f)]
    /\ UNCHANGED <<folder, newest, msgs>>

\* The enabled format is in the same write as the first entry that needs it, or in an earlier one.
FormatToStore(i) == node[i].enabled

Persist(i) ==
    /\ node[i].running
    /\ folder' = [folder EXCEPT ![i].enabled = FormatToStore(i), ![i].holds = node[i].holds]
    /\ UNCHANGED <<node, newest, msgs>>

-----------------------------------------------------------------------------
\* A "protocol" message may contain entries or a snapshot. `format` is the newest format in either.
Kind == {"protocol", "other"}

Message(i, j, kind, f) ==
    [from |-> i, to |-> j, kind |-> kind, format |-> f,
     release |-> node[i].release, enabled |-> node[i].enabled]

IsUpToDate(i, j) == node[i].known[j] >= node[i].enabled

MaySend(m) ==
    LET i == m.from IN
    /\ node[i].running /\ m.to # i
    /\ IF m.kind = "protocol" THEN m.format <= node[i].holds /\ IsUpToDate(i, m.to) ELSE m.format = 1

\* A server stops if the sender has enabled a format that it lacks.
Handle(m) ==
    LET i == m.to IN
    /\ node[i].running
    /\ IF Accepts(node[i].release, m.enabled)
       THEN node' = [node EXCEPT ![i].known[m.from] = m.release,
                                 ![i].enabled = Max(@, m.enabled),
                                 ![i].holds = Max(@, m.format)]
       ELSE node' = [node EXCEPT ![i].running = FALSE]
    /\ UNCHANGED <<folder, newest>>

\* The models keep one message in flight. Sending another loses it.
Send(m) == MaySend(m) /\ msgs' = {m} /\ UNCHANGED <<node, folder, newest>>
Receive(m) == Handle(m) /\ msgs' = {}

Next ==
    \/ \E i \in Server :
        \/ \E r \in Releases : Start(i, r)
        \/ \E members \in {Founders, Server}, f \in Format : Enable(i, members, f)
        \/ \E f \in Format : AppendEntry(i, f)
        \/ Persist(i)
        \/ \E j \in Server, kind \in Kind, f \in Format : Send(Message(i, j, kind, f))
    \/ \E m \in msgs : Receive(m)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
EntriesAreReadable == \A i \in Server : node[i].running => node[i].holds <= node[i].release

\* Until its first upgrade, a member is not cut off, and every server can return to its release.
NoFounderIsLeftBehind == \A i \in Server, j \in Founders : node[i].enabled <= newest[j]
=============================================================================
