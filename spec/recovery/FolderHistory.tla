---------------------------- MODULE FolderHistory ---------------------------
(***************************************************************************)
(* How a witness can tell that another server's directory is an old copy.  *)
(* The directory counts its writes and lists its runs. The witness         *)
(* remembers one run and one count.                                        *)
(*                                                                         *)
(* The code is ledger.ts and history.ts in src/node/server/recovery.       *)
(***************************************************************************)
EXTENDS Naturals, Sequences

CONSTANTS MaxStarts, MaxWrites

VARIABLES
    folder,    \* the server's runs, each with its id and the count at its start, and its count of writes
    contents,  \* history: the writes that the directory contains
    copy,      \* the operator's copy of folder and contents
    memory,    \* the run and the count that the witness has last heard
    known,     \* history: the writes that the directory contained at that time
    finding    \* the witness's judgement of the current run: "none", "intact" or "old"

vars == <<folder, contents, copy, memory, known, finding>>

\* Real ids are random. Here, each start takes the next number.
Run == folder.runs[Len(folder.runs)].id

Init ==
    /\ folder = [runs |-> <<[id |-> 1, from |-> 0]>>, writes |-> 1]
    /\ contents = {<<1, 1>>}
    /\ copy = [folder |-> folder, contents |-> contents]
    /\ memory = [run |-> 1, writes |-> 1]
    /\ known = contents
    /\ finding = "intact"

Write ==
    /\ folder.writes < MaxWrites
    /\ folder' = [folder EXCEPT !.writes = @ + 1]
    /\ contents' = contents \cup {<<Run, folder'.writes>>}
    /\ UNCHANGED <<copy, memory, known, finding>>

\* A start is a write too, because it adds a run.
StartFrom(old, oldContents) ==
    /\ Run < MaxStarts
    /\ folder' = [runs |-> Append(old.runs, [id |-> Run + 1, from |-> old.writes]), writes |-> old.writes + 1]
    /\ contents' = oldContents \cup {<<Run + 1, folder'.writes>>}
    /\ finding' = "none"

Restart == StartFrom(folder, contents) /\ UNCHANGED <<copy, memory, known>>
Restore == StartFrom(copy.folder, copy.contents) /\ UNCHANGED <<copy, memory, known>>

Copy ==
    /\ copy' = [folder |-> folder, contents |-> contents]
    /\ UNCHANGED <<folder, contents, memory, known, finding>>

\* The directory lists the remembered run, and the run after it began with all remembered writes.
IsIntact ==
    \E n \in DOMAIN folder.runs :
        /\ folder.runs[n].id = memory.run
        /\ n < Len(folder.runs) => folder.runs[n + 1].from >= memory.writes

\* The witness hears from the server. It keeps its memory if the directory is old.
Examine ==
    /\ finding' = IF IsIntact THEN "intact" ELSE "old"
    /\ IF IsIntact
       THEN memory' = [run |-> Run, writes |-> folder.writes] /\ known' = contents
       ELSE UNCHANGED <<memory, known>>
    /\ UNCHANGED <<folder, contents, copy>>

Next == Write \/ Restart \/ Restore \/ Copy \/ Examine

Spec == Init /\ [][Next]_vars

\* The witness notices every loss of a write that it has heard of, and raises no false alarm.
FindingIsExact == IsIntact <=> known \subseteq contents

\* A mistake that replaces IsIntact in a bug model. New writes then hide the lost ones.
HasEnoughWrites == folder.writes >= memory.writes
=============================================================================
