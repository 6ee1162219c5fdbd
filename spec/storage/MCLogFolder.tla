----------------------------- MODULE MCLogFolder -----------------------------
(***************************************************************************)
(* The bounds and the mistakes in the models of LogFolder.                 *)
(***************************************************************************)
EXTENDS LogFolder

CONSTANT MaxWrites

\* Each write depends on the values, so that the models need no counter. Key 1 counts the writes,
\* and key 2 is set by the first write and deleted by the third.
NextChanges(values) ==
    LET n == values[1] + 1
    IN  IF n > MaxWrites THEN {} ELSE {<<n, CASE n = 1 -> 1 [] n = 3 -> Absent [] OTHER -> Keep>>}

Always == TRUE
AlwaysAt(n, count) == TRUE

\* Replaces LogsAreDurable.
LastLogIsDurable == IsDurable(Log(LastLog))

\* Replaces NextLogIsReady.
NextLogIsRenamed == Exists(cache[Log(server.log + 1)])

\* Replaces IsUsableBase.
IsRenamedBase(n) == Exists(cache[Base(n)])

\* Replaces NextMark.
EndOfCache == Position(server.log, Len(cache[Current]))
=============================================================================
