--------------------------- MODULE MCRaftExtendedBug ---------------------------
(***************************************************************************)
(* Mistakes with follower reads, chunks and retained entries.  Each one    *)
(* replaces an operator of RaftExtended in a RaftExtended_*_bug.cfg model, *)
(* which must then violate a property.                                     *)
(***************************************************************************)
EXTENDS MCRaftExtendedDeep

\* A leader returns its commitIndex without confirming that it is still leader. Replaces
\* HandleReadIndexRequest.
ReplyUnconfirmed(i, j) ==
    /\ \E m \in msgs :
        /\ m.type = "ReadIndexRequest" /\ m.to = i /\ m.from = j
        /\ m.term = currentTerm[i]
        /\ state[i] = "Leader"
        /\ HasCommittedInTerm(i)
        /\ Send(ReadIndexResponse(i, j, m.read, commitIndex[i]))
    /\ UNCHANGED <<logVars, electionVars, nextIndex, reading, asked, extraVars>>

\* A follower answers as soon as it has the read index. Replaces Answerable.
AllWaiting(i) == waiting[i]

\* A follower drops a read whose index it has not applied yet. Replaces HandleReadIndexResponse.
DropUnapplied(i, j) ==
    /\ \E m \in msgs :
        /\ m.type = "ReadIndexResponse" /\ m.to = i /\ m.from = j
        /\ m.read \in asking[i]
        /\ asking' = [asking EXCEPT ![i] = @ \ {m.read}]
        /\ waiting' = [waiting EXCEPT ![i] = IF m.index <= lastApplied[i] THEN @ \cup {[read |-> m.read, index |-> m.index]} ELSE @]
    /\ UNCHANGED <<timedVars, incoming, offsets, retained>>

\* A follower does not check to which snapshot a chunk belongs. Replaces Received.
ReceivedOfAny(i, m) == incoming[i].data

\* A follower does not check the offset. Replaces Continues.
ContinuesAnywhere(i, m) == m.lastIncludedIndex >= incoming[i].index

\* A follower resumes the transfer of an earlier leader. Replaces KeptIncoming.
IncomingOfAnyTerm(i) == IF commitIndex'[i] < incoming[i].index THEN incoming[i] ELSE NoIncoming

\* A leader keeps the offsets when it takes another snapshot. Replaces KeptOffsets.
OffsetsOfAnySnapshot(i) == IF state'[i] = "Leader" THEN offsets[i] ELSE NoOffsets

\* A server retains the end of its old log behind a snapshot from the leader too. Replaces Retain.
RetainBehindAny(i, n) ==
    LET last == Min2(n, LastIndex(i))
    IN  [prevTerm |-> TermAt(i, last - 1), entries |-> <<EntryAt(i, last)>>]

\* A server never drops a retained entry. Replaces Retain.
RetainAll(i, n) == [retained[i] EXCEPT !.entries = @ \o SubSeq(log[i], 1, n - Base(i))]
=============================================================================
