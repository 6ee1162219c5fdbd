---------------------------- MODULE MCRaftExtended ----------------------------
(***************************************************************************)
(* The bounds of the models of RaftExtended.                               *)
(***************************************************************************)
EXTENDS RaftExtended, MCRaft

CONSTANTS
    Readers,    \* the servers to which clients send reads
    MaxChunks   \* how many different chunks may be sent

\* A duplicated request for a read index may start another round, and so on for ever. A model has one round for each read.
ReadsSent == Cardinality({r \in Read : asked[r] # -1})
RoundsBound == \A i \in Server : reading[i].round + (IF reading[i].queue = {} THEN 0 ELSE 1) <= ReadsSent

\* For random walks, which would otherwise use up all reads at once.
ReadsAreSpread == 2 * ReadsSent <= 2 + Len(committed)

ChunksBound == Cardinality({m \in msgs : m.type = "SnapshotChunkRequest"}) <= MaxChunks

\* Only Readers hold reads that a client has sent them.
ReadersBound ==
    \A i \in Server \ Readers : asking[i] = {} /\ \A q \in reading[i].queue : "from" \in DOMAIN q

\* After the run "behind", which sends s2 two requests, leaders send entries only to s3.
ThirdIsServed == Cardinality({m \in msgs : m.type = "AppendEntriesRequest" /\ m.to # s3}) <= 2

\* No AppendEntries request of an old term is answered. The models of Raft.tla cover those replies.
NoStaleReplies == \A m \in msgs : m.type = "AppendEntriesResponse" => m.matchIndex > 0

\* s1 leads every term.
OneThrice == <<{s1}, {s1}, {s1}>>

\* s1 applies entries only in the third term, and sends none in the first.
FirstStartsLate == (lastApplied[s1] > 0 => currentTerm[s1] = 3) /\ \A m \in msgs : m.term > 1

\* A leader hands over only before it changes the members, and s2 runs for election only when it is told to.
OneChangeOrTransfer ==
    /\ currentTerm[s1] <= 1 /\ state[s2] # "PreCandidate"
    /\ LastIndex(s1) > 1 => transferee[s1] = Nil /\ \A m \in msgs : m.type # "TimeoutNowRequest"

\* s1 never learns of a later term.
FirstIsCutOff == currentTerm[s1] = 1

\* s2 takes its snapshot only as leader.
SecondCompactsLate == Base(s2) > 0 => state[s2] = "Leader"

\* After the run "behind", the snapshot of s1 ends before that of s2, or at the same index.
FirstCompactsLess == lastApplied[s1] = 3
FirstCompactsAll == Base(s1) # 3

\* Replaces Encoded and Decoded. Each value names its snapshot, and a value of another snapshot
\* cannot be decoded.
Tagged(i) == [k \in DOMAIN snapshot[i].machine |-> <<currentTerm[i], Base(i), snapshot[i].machine[k]>>]
Untagged(m, data) ==
    LET IsOwn(x) == x[1] = m.term /\ x[2] = m.lastIncludedIndex
        own == SelectSeq(data, IsOwn)
    IN  [k \in DOMAIN own |-> own[k][3]]
=============================================================================
