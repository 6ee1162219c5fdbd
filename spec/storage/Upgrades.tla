------------------------------ MODULE Upgrades ------------------------------
(***************************************************************************)
(* Servers of different releases in one cluster. No server may get an      *)
(* entry or a snapshot that it cannot read, because the releases before    *)
(* 0.2.0 would skip the entry, or take a manifest for an empty snapshot.   *)
(*                                                                         *)
(* The protocol is reduced to this: any server may append an entry, and    *)
(* may send the entries that it has to any other.                          *)
(***************************************************************************)
EXTENDS Integers

CONSTANTS
    Server,
    Founders,  \* the first members. The other servers may be added at any time
    Releases   \* some of 1 (0.1.0), 2 (0.1.1), 3 (0.2.0 and later), 4 (with a new format)

\* Release 2 sends entries of format 2 to everyone, so it must not meet release 1.
ASSUME Releases \subseteq 1 .. 4 /\ ~({1, 2} \subseteq Releases)

VARIABLES
    node,    \* the memory of each server
    folder,  \* its durable state
    newest,  \* the newest release that it has ever run
    msgs

vars == <<node, folder, newest, msgs>>

Format == 1 .. 3
Supports(release) == <<1, 2, 2, 3>>[release]
Announces(release) == release >= 3
IsModern(i) == Announces(node[i].release)
Max(a, b) == IF a > b THEN a ELSE b

NewFolder ==
    [enabled |-> 1,
     holds |-> 1,        \* the newest format among the entries
     sealed |-> FALSE,   \* whether every member has announced its formats
     chunks |-> FALSE]   \* whether the snapshot may be a manifest

Accepts(release, enabled) == Announces(release) => enabled <= Supports(release)

Started(i, release, stored) ==
    [release |-> release, running |-> Accepts(release, stored.enabled),
     enabled |-> stored.enabled, holds |-> stored.holds,
     known |-> [j \in Server |-> IF j = i THEN release ELSE 1],  \* the releases of all servers
     reported |-> {i}]                                           \* the servers that can read manifests

Init ==
    LET oldest == CHOOSE r \in Releases : \A other \in Releases : r <= other
    IN  /\ node = [i \in Server |-> Started(i, oldest, NewFolder)]
        /\ folder = [i \in Server |-> NewFolder]
        /\ newest = [i \in Server |-> oldest]
        /\ msgs = {}

-----------------------------------------------------------------------------
\* Two rules for operators. They concern only a release that would skip entries of another release.
MightSkip(r) == ~Announces(r) /\ \E other \in Releases : Supports(other) > Supports(r)

\* Roll back to such a release only while another member still runs it.
MayRollBack(r) == MightSkip(r) => \E j \in Founders : node[j].release = r

\* Continue the upgrade only after all servers have noticed the rollback.
RollbacksAreKnown ==
    \A j \in Server : MightSkip(node[j].release) =>
        /\ \A i \in Server : node[i].known[j] <= node[j].release
        /\ \A m \in msgs : m.from = j => m.release = node[j].release

Opens(r, stored) == Announces(r) \/ ~(stored.sealed \/ stored.chunks)

\* Server i crashes or stops, and starts with release r.
Start(i, r) ==
    /\ Opens(r, folder[i])
    /\ r < node[i].release => MayRollBack(r)
    /\ r > node[i].release => RollbacksAreKnown
    /\ node' = [node EXCEPT ![i] = Started(i, r, folder[i])]
    /\ newest' = [newest EXCEPT ![i] = Max(@, r)]
    /\ UNCHANGED <<folder, msgs>>

AllSupport(i, members, f) == i \in members /\ \A j \in members : Supports(node[i].known[j]) >= f

Enable(i, members, f) ==
    /\ node[i].running /\ IsModern(i) /\ f > node[i].enabled
    /\ AllSupport(i, members, f) \/ f <= node[i].holds
    /\ node' = [node EXCEPT ![i].enabled = f]
    /\ UNCHANGED <<folder, newest, msgs>>

Seal(i, members) ==
    /\ node[i].running /\ i \in members /\ \A j \in members : Announces(node[i].known[j])
    /\ folder' = [folder EXCEPT ![i].sealed = TRUE]
    /\ UNCHANGED <<node, newest, msgs>>

AllReported(i, members) == members \subseteq node[i].reported

UseChunks(i, members) ==
    /\ node[i].running /\ IsModern(i) /\ AllReported(i, members)
    /\ folder' = [folder EXCEPT ![i].chunks = TRUE]
    /\ UNCHANGED <<node, newest, msgs>>

Admits(i, f) == IsModern(i) => f <= node[i].enabled

AppendEntry(i, f) ==
    /\ node[i].running /\ f <= Supports(node[i].release) /\ Admits(i, f)
    /\ node' = [node EXCEPT ![i].holds = Max(@, f)]
    /\ UNCHANGED <<folder, newest, msgs>>

\* The enabled format is in the same write as the first entry that needs it, or in an earlier one.
FormatToStore(i) == node[i].enabled

Persist(i) ==
    /\ node[i].running
    /\ folder' = [folder EXCEPT ![i].enabled = FormatToStore(i), ![i].holds = node[i].holds]
    /\ UNCHANGED <<node, newest, msgs>>

-----------------------------------------------------------------------------
\* A "protocol" message may contain entries or a whole snapshot, and an "offer" has a manifest.
\* `format` is the newest format in either. An "answer" replies to a probe, which is a read of format 2.
Kind == {"protocol", "offer", "report", "answer", "other"}
HasEntries(m) == m.kind \in {"protocol", "offer"}

Message(i, j, kind, f) ==
    [from |-> i, to |-> j, kind |-> kind, format |-> f, hasManifest |-> kind = "offer",
     release |-> node[i].release, enabled |-> IF IsModern(i) THEN node[i].enabled ELSE 1]

IsUpToDate(i, j) == Supports(node[i].known[j]) >= node[i].enabled

\* Messages to the leader are exempt, on the assumption that they bring it no newer format.
MaySend(m, isToLeader) ==
    LET i == m.from IN
    /\ node[i].running /\ m.to # i
    /\ m.format <= IF HasEntries(m) THEN node[i].holds ELSE 1
    /\ HasEntries(m) /\ IsModern(i) =>
        IsUpToDate(i, m.to) \/ (isToLeader /\ m.format <= node[m.to].holds)
    /\ m.kind = "offer" => folder[i].chunks /\ m.to \in node[i].reported
    /\ m.kind = "report" => IsModern(i)
    /\ m.kind = "answer" => Supports(m.release) >= 2

\* A server that no longer announces its formats was rolled back.
Learned(known, m) ==
    IF Announces(m.release) THEN m.release
    ELSE IF m.kind = "answer" THEN 2
    ELSE IF Announces(known) THEN 1
    ELSE known

Heard(s, m) ==
    IF ~Announces(s.release) THEN s
    ELSE [s EXCEPT !.known[m.from] = Learned(@, m),
                   !.enabled = Max(@, m.enabled),
                   !.reported = IF m.kind = "report" THEN @ \cup {m.from} ELSE @]

Rejects(i, m) == m.kind = "offer" /\ ~IsModern(i)

Handle(m) ==
    LET i == m.to IN
    /\ node[i].running
    /\ IF Rejects(i, m) THEN UNCHANGED <<node, folder>>
       ELSE IF ~Accepts(node[i].release, m.enabled)
       THEN node' = [node EXCEPT ![i].running = FALSE] /\ UNCHANGED folder
       ELSE /\ node' = [node EXCEPT ![i] = [Heard(@, m) EXCEPT !.holds = Max(@, m.format)]]
            /\ folder' = [folder EXCEPT ![i].chunks = @ \/ m.hasManifest]
    /\ UNCHANGED newest

\* The models keep one message in flight. Sending another loses it.
Send(m) == MaySend(m, TRUE) /\ msgs' = {m} /\ UNCHANGED <<node, folder, newest>>
Receive(m) == Handle(m) /\ msgs' = {}

Work(i) ==
    \/ \E members \in {Founders, Server} :
        Seal(i, members) \/ UseChunks(i, members) \/ \E f \in Format : Enable(i, members, f)
    \/ \E f \in Format : AppendEntry(i, f)
    \/ Persist(i)
    \/ \E j \in Server, kind \in Kind, f \in Format : Send(Message(i, j, kind, f))

Next ==
    \/ \E i \in Server :
        \/ \E r \in Releases : Start(i, r)
        \/ Work(i)
    \/ \E m \in msgs : Receive(m)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
EntriesAreReadable == \A i \in Server : node[i].running => node[i].holds <= Supports(node[i].release)

SnapshotsAreReadable == \A i \in Server : folder[i].chunks => IsModern(i)

\* Until its first upgrade, a member is not cut off, and every server can return to its release.
NoFounderIsLeftBehind ==
    \A i \in Server, j \in Founders :
        /\ node[i].enabled <= Supports(newest[j])
        /\ folder[i].sealed \/ folder[i].chunks => Announces(newest[j])
=============================================================================
