------------------------------ MODULE ReadNames -----------------------------
(***************************************************************************)
(* A follower matches read indexes to its reads by name alone. A reply may *)
(* arrive after a restart, and its index is then too low for a new read.   *)
(* So no start may repeat a name that an earlier start has sent.           *)
(*                                                                         *)
(* A name consists of a run and a number. createRawNode counts its runs in *)
(* its storage, and a server draws a random run. Real names also contain   *)
(* the term, which does not change here.                                   *)
(***************************************************************************)
EXTENDS Naturals, Sequences

CONSTANTS CountsRuns, MaxStarts, MaxRequests

VARIABLES
    start,     \* history: the number of starts so far
    stored,    \* the latest run that has completed a write: DURABLE
    run,       \* the first part of this start's names
    reads,     \* the number of reads since the start
    served,    \* the numbers of the reads that have got an index
    requests   \* all requests for a read index that were ever sent

vars == <<start, stored, run, reads, served, requests>>

Init == start = 1 /\ stored = 0 /\ run = 1 /\ reads = 0 /\ served = {} /\ requests = <<>>

WithRequest == Append(requests, [name |-> <<run, reads + 1>>, start |-> start])

\* The turn's write includes the run, and the request is sent after that write.
Read ==
    /\ Len(requests) < MaxRequests
    /\ reads' = reads + 1 /\ stored' = run /\ requests' = WithRequest
    /\ UNCHANGED <<start, run, served>>

\* A random run is assumed to differ from all earlier runs.
NextRun == IF CountsRuns THEN stored + 1 ELSE start + 1

StartAgain ==
    /\ start < MaxStarts
    /\ start' = start + 1 /\ run' = NextRun /\ reads' = 0 /\ served' = {}
    /\ UNCHANGED stored

Restart == StartAgain /\ UNCHANGED requests

SentBeforeWrite == requests

\* The follower accepts a read, and crashes during the turn's write. It may then reuse its run.
ReadAndCrash == CountsRuns /\ StartAgain /\ requests' = SentBeforeWrite

Matching(k) == {n \in 1 .. reads : requests[k].name = <<run, n>>}

\* The reply to request k arrives, possibly late or again.
Reply(k) ==
    /\ k \in DOMAIN requests
    /\ served' = served \cup Matching(k)
    /\ UNCHANGED <<start, stored, run, reads, requests>>

Next == Read \/ Restart \/ ReadAndCrash \/ \E k \in 1 .. MaxRequests : Reply(k)

Spec == Init /\ [][Next]_vars

LateRepliesServeNobody == \A k \in DOMAIN requests : requests[k].start < start => Matching(k) = {}

\* A mistake that replaces NextRun in a bug model.
SameRun == run
=============================================================================
