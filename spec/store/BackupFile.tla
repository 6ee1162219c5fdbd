----------------------------- MODULE BackupFile -----------------------------
(***************************************************************************)
(* A backup file has a header, rows, and a last line with a checksum of    *)
(* all lines before it. Faults cut the file, and remove or insert lines.   *)
(* Two faults can thus change or move a line. The checksum is assumed to   *)
(* have no collisions, so it is modelled as the lines that it covers.      *)
(***************************************************************************)
EXTENDS Integers, Sequences

CONSTANT MaxFaults

VARIABLES
    file,
    faults,
    accepted  \* whether a restore accepts the file

vars == <<file, faults, accepted>>

Headers == {"header", "other header"}
Rows == {"a", "b"}
Line == Headers \cup Rows \cup {"end", "torn"}

Checksum == <<"header", "a", "b">>
Written == Append(Checksum, "end")

Matches(lines) == lines = Checksum
AfterEnd == "refused"
IsComplete(phase) == phase = "ended"

\* The reader's phase after n lines.
RECURSIVE Phase(_, _)
Phase(lines, n) ==
    IF n = 0 THEN "start"
    ELSE LET before == Phase(lines, n - 1) IN
         CASE before = "start" /\ lines[n] \in Headers -> "rows"
           [] before = "rows" /\ lines[n] \in Rows -> "rows"
           [] before = "rows" /\ lines[n] = "end" /\ Matches(SubSeq(lines, 1, n - 1)) -> "ended"
           [] before = "ended" -> AfterEnd
           [] OTHER -> "refused"

Accepts(lines) == IsComplete(Phase(lines, Len(lines)))

Init == file = Written /\ faults = 0 /\ accepted = Accepts(Written)

Damage(lines) == faults < MaxFaults /\ file' = lines /\ faults' = faults + 1 /\ accepted' = Accepts(lines)

Before(n) == SubSeq(file, 1, n - 1)
From(n) == SubSeq(file, n, Len(file))

Cut(n) == n <= Len(file) /\ Damage(Before(n))
Remove(n) == n <= Len(file) /\ Damage(Before(n) \o From(n + 1))
Insert(n, line) == n <= Len(file) + 1 /\ Damage(Append(Before(n), line) \o From(n))

Next == \E n \in 1 .. Len(Written) + MaxFaults : Cut(n) \/ Remove(n) \/ \E line \in Line : Insert(n, line)

Spec == Init /\ [][Next]_vars

OnlyWholeIsAccepted == accepted <=> file = Written
=============================================================================
