-------------------------- MODULE MultiPaxosExtended --------------------------
(***************************************************************************)
(* Three options that production systems add to MultiPaxos:                *)
(*                                                                         *)
(*  - Follower reads.  A follower asks the leader for a read index, and    *)
(*    answers once it has committed that slot.                             *)
(*                                                                         *)
(*  - Snapshots in chunks.  The receiver asks for one chunk after another, *)
(*    so a transfer resumes where it stopped.                              *)
(*                                                                         *)
(*  - Retained slots.  A replica keeps the last values that its snapshot   *)
(*    covers, so that a slightly slow follower needs no snapshot.          *)
(*                                                                         *)
(* They work with each other and with all of MultiPaxosMembers.tla.  All   *)
(* of their state is volatile.                                             *)
(***************************************************************************)
EXTENDS MultiPaxosMembers

CONSTANTS
    FollowerReads,  \* BOOLEAN: replicas that follow a leader accept reads
    ChunkSize,      \* how many commands of a snapshot one chunk carries; 0: a snapshot is sent in one piece
    MaxRetained     \* how many slots a replica keeps behind its snapshot

VARIABLES
    asking,    \* asking[i]: the reads for which follower i has no read index yet
    waiting,   \* waiting[i]: the reads that i answers once it has committed their index
    relayed,   \* relayed[i]: the pending reads of leader i that came from a follower, each with that follower
    incoming,  \* incoming[i]: the snapshots that i has received in part, at most one from each sender
    retained   \* retained[i]: the decided values of the slots that end at Base(i)

extraVars == <<asking, waiting, relayed, incoming, retained>>
extendedVars == <<membersVars, extraVars>>

ExtendedInit ==
    /\ MembersInit
    /\ asking = [i \in Replica |-> {}]
    /\ waiting = [i \in Replica |-> {}]
    /\ relayed = [i \in Replica |-> {}]
    /\ incoming = [i \in Replica |-> {}]
    /\ retained = [i \in Replica |-> <<>>]

\* The messages of one type that were sent to i.
Inbox(i, type) == {m \in msgs : m.type = type /\ m.to = i}

\* The IDs of the reads that a leader with this value of reading[i] has not answered yet.
Pending(reads) == {q.read : q \in reads.queue \cup reads.batch}

\* A leader remembers where a read came from for as long as the read is pending.
KeepRelayed == relayed' = [i \in Replica |-> {x \in relayed[i] : x.read \in Pending(reading'[i])}]

\* The variables of the other modules, except the network and those of reads.
logVars == <<maxBal, votes, commit, phase, promised, best, acks, cast, committed, snapshotVars, current, heard>>

-----------------------------------------------------------------------------
\* Follower reads

\* These messages need no ballot, because any leader that confirms its leadership after the request can give a read index.
ReadIndexRequest(i, j, r) == [type |-> "ReadIndexRequest", to |-> j, from |-> i, read |-> r]
ReadIndexResponse(i, j, r, n) == [type |-> "ReadIndexResponse", to |-> j, from |-> i, read |-> r, index |-> n]

\* Replica i accepts read r if another replica owns the highest ballot that i has seen.
FollowerRead(i, r) ==
    /\ FollowerReads
    /\ maxBal[i] > 0
    /\ Owner(maxBal[i]) # i
    /\ asked[r] = -1
    /\ asking' = [asking EXCEPT ![i] = @ \cup {r}]
    /\ asked' = [asked EXCEPT ![r] = Len(committed)]
    /\ UNCHANGED <<logVars, reading, msgs, waiting, relayed, incoming, retained>>

\* Follower i asks its leader for the read indexes that it lacks. It may ask again, because messages get lost.
RequestReadIndexes(i) ==
    /\ asking[i] # {}
    /\ SendAll({ReadIndexRequest(i, Owner(maxBal[i]), r) : r \in asking[i]})
    /\ UNCHANGED <<logVars, reading, asked, extraVars>>

\* Leader i queues a follower's read like one of its own, unless the read is still pending.
HandleReadIndexRequest(i) ==
    /\ \E m \in Inbox(i, "ReadIndexRequest") :
        /\ phase[i] = "lead"
        /\ best[i] = <<>>
        /\ m.read \notin Pending(reading[i])
        /\ reading' = [reading EXCEPT ![i].queue = @ \cup {[read |-> m.read, index |-> Len(votes[i])]}]
        /\ relayed' = [relayed EXCEPT ![i] = @ \cup {[read |-> m.read, from |-> m.from]}]
    /\ UNCHANGED <<logVars, msgs, asked, asking, waiting, incoming, retained>>

\* Leader i answers its own client, or sends the follower its last committed slot as the read index.
Answer(i, r) ==
    IF \E x \in relayed[i] : x.read = r
    THEN ReadIndexResponse(i, (CHOOSE x \in relayed[i] : x.read = r).from, r, commit[i])
    ELSE ReadResponse(r, commit[i])

\* The same as AnswerReadsOfVoters, except for the messages.
DoAnswerReads(i) ==
    /\ \A voters \in Electorates(i, commit[i]) : Choose(reading[i].acks, voters)
    /\ \A q \in reading[i].batch : q.index <= commit[i]
    /\ SendAll({Answer(i, q.read) : q \in reading[i].batch})
    /\ reading' = [reading EXCEPT ![i].batch = {}, ![i].acks = {}]
    /\ KeepRelayed
    /\ UNCHANGED <<logVars, asked, asking, waiting, incoming, retained>>

\* Follower i records the first read index that it receives for a read.
HandleReadIndexResponse(i) ==
    /\ \E m \in Inbox(i, "ReadIndexResponse") :
        /\ m.read \in asking[i]
        /\ asking' = [asking EXCEPT ![i] = @ \ {m.read}]
        /\ waiting' = [waiting EXCEPT ![i] = @ \cup {[read |-> m.read, index |-> m.index]}]
    /\ UNCHANGED <<logVars, reading, msgs, asked, relayed, incoming, retained>>

\* The waiting reads whose index i has committed.
Due(i) == {q \in waiting[i] : q.index <= commit[i]}

AnswerFollowerReads(i) ==
    /\ Due(i) # {}
    /\ SendAll({ReadResponse(q.read, commit[i]) : q \in Due(i)})
    /\ waiting' = [waiting EXCEPT ![i] = @ \ Due(i)]
    /\ UNCHANGED <<logVars, reading, asked, asking, relayed, incoming, retained>>

-----------------------------------------------------------------------------
\* Retained slots

\* The slot before the retained slots of i.
RetainedBase(i) == Base(i) - Len(retained[i])

\* The last MaxRetained values up to i's last committed slot.
Retain(i) ==
    LET all == retained[i] \o [k \in 1 .. commit[i] - Base(i) |-> votes[i][Base(i) + k].val]
    IN  SubSeq(all, Max2(1, Len(all) - MaxRetained + 1), Len(all))

DoTakeSnapshot(i) ==
    /\ TakeSettledSnapshot(i)
    /\ retained' = [retained EXCEPT ![i] = Retain(i)]
    /\ UNCHANGED <<asking, waiting, relayed, incoming>>

\* Leader i proposes retained values again to a follower that is missing them. HearReply sends the slots after the snapshot.
SendRetained(i) ==
    /\ \E m \in Inbox(i, "HeartbeatReply") :
        /\ m.bal = maxBal[i]
        /\ phase[i] = "lead"
        /\ m.missing \in RetainedBase(i) + 1 .. Base(i)
        /\ SendAll({Msg2a(m.from, maxBal[i], s, retained[i][s - RetainedBase(i)]) :
                       s \in m.missing .. Min2(Base(i), m.missing + MaxEntries - 1)})
    /\ UNCHANGED <<logVars, reading, asked, extraVars>>

-----------------------------------------------------------------------------
\* Snapshots in chunks

\* The chunk of i's snapshot that follows its first offset commands.
SnapshotChunk(i, j, offset) ==
    LET machine == snapshot[i].machine
    IN  [type |-> "SnapshotChunk", to |-> j, from |-> i, slot |-> snapshot[i].slot, offset |-> offset,
         data |-> SubSeq(machine, offset + 1, Min2(Len(machine), offset + ChunkSize)), done |-> offset + ChunkSize >= Len(machine)]

ChunkRequest(i, j, slot, offset) == [type |-> "ChunkRequest", to |-> j, from |-> i, slot |-> slot, offset |-> offset]

\* The replicas that have asked i about slots that only its snapshot has. Retained values are no use to a candidate, because a
\* promise must report votes.
Lagging(i) ==
    {Owner(m.bal) : m \in {n \in Inbox(i, "1a") : n.first <= Base(i)}}
    \cup {m.from : m \in {n \in Inbox(i, "HeartbeatReply") : n.missing \in 1 .. RetainedBase(i)}}

\* Replica i sends its whole snapshot, or the first chunk.
DoSendSnapshot(i) ==
    /\ \E j \in Lagging(i) :
        IF ChunkSize = 0
        THEN /\ copies' = copies \cup {[to |-> j, from |-> i, slot |-> snapshot[i].slot, machine |-> snapshot[i].machine]}
             /\ UNCHANGED msgs
        ELSE /\ Send(SnapshotChunk(i, j, 0))
             /\ UNCHANGED copies
    /\ UNCHANGED <<maxBal, votes, commit, leaderVars, historyVars, snapshot, current, heard, extraVars>>

\* Replica i sends a requested chunk, unless it has a newer snapshot by now. The next heartbeat or ballot then starts a new transfer.
SendChunk(i) ==
    /\ \E m \in Inbox(i, "ChunkRequest") :
        /\ m.slot = snapshot[i].slot
        /\ Send(SnapshotChunk(i, m.from, m.offset))
    /\ UNCHANGED <<logVars, reading, asked, extraVars>>

\* The commands that i has received of the snapshot that chunk m belongs to. Chunks of different senders are never joined, because
\* two servers may encode the same state differently.
Received(i, m) ==
    LET parts == {x \in incoming[i] : x.from = m.from /\ x.slot = m.slot}
    IN  IF parts = {} THEN <<>> ELSE (CHOOSE x \in parts : TRUE).machine

\* After installing a snapshot, i has no values for the slots before it, and needs no other snapshot.
ForgetPartial(i) ==
    /\ incoming' = [incoming EXCEPT ![i] = {}]
    /\ retained' = [retained EXCEPT ![i] = <<>>]
    /\ UNCHANGED <<asking, waiting, relayed>>

\* Replica i appends the next chunk. After the last chunk it installs the snapshot, and otherwise it asks for more. It also answers a
\* repeated first chunk, which resumes a transfer after a loss. It ignores other duplicates, so that they do not multiply.
ReceiveChunk(i) ==
    /\ \E m \in Inbox(i, "SnapshotChunk") :
        /\ phase[i] # "lead"
        /\ m.slot > commit[i]
        /\ \A x \in incoming[i] : x.from = m.from => x.slot <= m.slot
        /\ m.offset \in {Len(Received(i, m)), 0}
        /\ LET machine == Received(i, m) \o SubSeq(m.data, Len(Received(i, m)) - m.offset + 1, Len(m.data))
           IN  IF m.done
               THEN /\ snapshot' = [snapshot EXCEPT ![i] = [slot |-> m.slot, machine |-> machine]]
                    /\ commit' = [commit EXCEPT ![i] = m.slot]
                    /\ Forget(i, m.slot)
                    /\ StepDown(i)
                    /\ ForgetPartial(i)
                    /\ UNCHANGED msgs
               ELSE /\ incoming' = [incoming EXCEPT ![i] =
                                       {x \in @ : x.from # m.from} \cup {[from |-> m.from, slot |-> m.slot, machine |-> machine]}]
                    /\ Send(ChunkRequest(i, m.from, m.slot, Len(machine)))
                    /\ UNCHANGED <<votes, commit, leaderVars, snapshot, asking, waiting, relayed, retained>>
    /\ UNCHANGED <<maxBal, historyVars, copies, current, heard>>

DoInstallSnapshot(i) ==
    /\ \E j \in Replica : InstallSnapshot(i, j)
    /\ KeepCurrent
    /\ ForgetPartial(i)

-----------------------------------------------------------------------------
\* The other actions of MultiPaxosMembers. Each has a name of its own, so that a step of a running replica can be compared with a
\* sequence of them.

\* A candidate has no leader to ask, so it drops the reads that have no index yet. Their clients ask again.
DoPhase1a(i) ==
    /\ Phase1a(i)
    /\ asking' = [asking EXCEPT ![i] = {}]
    /\ UNCHANGED <<snapshotVars, current, heard, waiting, relayed, incoming, retained>>

DoRestart(i) ==
    /\ Restart(i)
    /\ KeepCurrent
    /\ KeepRelayed
    /\ asking' = [asking EXCEPT ![i] = {}]
    /\ waiting' = [waiting EXCEPT ![i] = {}]
    /\ incoming' = [incoming EXCEPT ![i] = {}]
    /\ retained' = [retained EXCEPT ![i] = <<>>]
    /\ UNCHANGED snapshotVars

\* Rest completes an action of MultiPaxosMembers.tla, and CoreRest an action of MultiPaxos.tla.
Rest == KeepRelayed /\ UNCHANGED <<asking, waiting, incoming, retained>>
CoreRest == UNCHANGED snapshotVars /\ KeepCurrent /\ Rest

DoPhase1b(i) == (\E m \in Inbox(i, "1a") : Phase1bSinceBase(i, m.bal)) /\ KeepCurrent /\ Rest
DoReceivePromise(i) == (\E j \in {m.from : m \in Inbox(i, "1b")} : ReceivePromise(i, j)) /\ CoreRest
DoBecomeLeader(i) == BecomeLeaderOfVoters(i) /\ Rest
DoGoOnProposing(i) == GoOnProposing(i) /\ Rest
DoPropose(i, v) == ProposeToVoters(i, v) /\ Rest
DoResend(i) == Resend(i) /\ CoreRest
DoPhase2b(i) == (\E m \in Inbox(i, "2a") : Phase2b(i, m.bal, m.slot)) /\ CoreRest
DoReceiveAccepted(i) == (\E m \in Inbox(i, "2b") : ReceiveAccepted(i, m.from, m.slot)) /\ CoreRest
DoCommit(i) == CommitByVoters(i) /\ Rest
DoHeartbeat(i) == Heartbeat(i) /\ CoreRest
DoHandleHeartbeat(i) == (\E b \in {m.bal : m \in Inbox(i, "Heartbeat")} : HandleHeartbeat(i, b)) /\ CoreRest
DoHandleHeartbeatReply(i) == (\E j \in {m.from : m \in Inbox(i, "HeartbeatReply")} : HearReply(i, j)) /\ Rest
DoClientRead(i, r) == ReadOfVoters(i, r) /\ Rest
DoStartReadRound(i) == StartReadRound(i) /\ CoreRest
DoHandOver(i, j) == HandOver(i, j) /\ Rest
DoRetire(i) == Retire(i) /\ Rest
DoLoseQuorum(i, S) == LoseQuorumOfVoters(i, S) /\ Rest

ExtendedNext ==
    \/ \E i \in Replica :
        \/ DoPhase1a(i) \/ DoPhase1b(i) \/ DoReceivePromise(i) \/ DoBecomeLeader(i) \/ DoGoOnProposing(i)
        \/ \E v \in Input[i] : DoPropose(i, v)
        \/ DoResend(i) \/ DoPhase2b(i) \/ DoReceiveAccepted(i) \/ DoCommit(i)
        \/ DoHeartbeat(i) \/ DoHandleHeartbeat(i) \/ DoHandleHeartbeatReply(i) \/ SendRetained(i)
        \/ \E r \in Read : DoClientRead(i, r) \/ FollowerRead(i, r)
        \/ DoStartReadRound(i) \/ DoAnswerReads(i)
        \/ RequestReadIndexes(i) \/ HandleReadIndexRequest(i) \/ HandleReadIndexResponse(i) \/ AnswerFollowerReads(i)
        \/ DoSendSnapshot(i) \/ DoInstallSnapshot(i) \/ SendChunk(i) \/ ReceiveChunk(i)
        \/ \E j \in Successor : DoHandOver(i, j)
        \/ DoRetire(i)
        \/ \E S \in SUBSET Replica : DoLoseQuorum(i, S)
    \/ \E i \in Compacting : DoTakeSnapshot(i)
    \/ \E i \in Crashable : DoRestart(i)

ExtendedSpec == ExtendedInit /\ [][ExtendedNext]_extendedVars

-----------------------------------------------------------------------------

\* Every variable except the network has its declared type.
ExtendedTypeOK ==
    /\ StateTypeOK
    /\ CopiesTypeOK
    /\ current \in [Replica -> SUBSET Replica] /\ heard \in [Replica -> SUBSET Replica]
    /\ \A i \in Replica :
        /\ asking[i] \subseteq Read
        /\ waiting[i] \subseteq Waiting
        /\ relayed[i] \subseteq [read : Pending(reading[i]), from : Others(i)]
        /\ incoming[i] \subseteq [from : Others(i), slot : Slots, machine : Seq(Value)]
        /\ retained[i] \in Seq(Entries) /\ Len(retained[i]) <= MaxRetained

\* The retained values are the values that were decided in their slots.
RetainedAreDecided ==
    \A i \in Replica : RetainedBase(i) >= 0 /\ retained[i] = SubSeq(committed, RetainedBase(i) + 1, Base(i))

\* The commands that a replica has received of a snapshot are the first commands of that snapshot.
IncomingIsPrefix ==
    \A i \in Replica : \A x \in incoming[i] :
        LET whole == Executed(SubSeq(committed, 1, x.slot))
        IN  Len(x.machine) <= Len(whole) /\ x.machine = SubSeq(whole, 1, Len(x.machine))

\* A read index covers every slot that was committed before the read was requested.
ReadIndexesAreRecent == \A m \in msgs : m.type = "ReadIndexResponse" => asked[m.read] <= m.index

\* A leader keeps each pending read until it sends the answer or the read index, or steps down. This replaces NoReadIsLost.
NoReadIsDropped ==
    [][\A i \in Replica : \A r \in Pending(reading[i]) \ Pending(reading'[i]) :
        \/ phase'[i] # "lead"
        \/ \E m \in msgs' : m.type \in {"ReadResponse", "ReadIndexResponse"} /\ m.read = r]_reading
=============================================================================
