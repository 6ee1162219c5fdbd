-------------------------- MODULE MultiPaxosSnapshots --------------------------
(***************************************************************************)
(* MultiPaxos with log compaction. A replica replaces its committed slots  *)
(* with a snapshot of its state machine, and discards its votes in them. A *)
(* replica that lacks those slots gets the snapshot.                       *)
(*                                                                         *)
(* Any replica may send its snapshot to any other, because decisions hold  *)
(* at every ballot. However, a replica must not promise for a slot whose   *)
(* vote it has discarded. Its promise would omit that vote, and the new    *)
(* leader could propose another value.                                     *)
(***************************************************************************)
EXTENDS MultiPaxos

CONSTANT
    \* @type: Set(REPLICA);
    Compacting    \* the replicas that may take a snapshot

\* @typeAlias: snapshot = [slot: Int, machine: Seq(VALUE)];
MultiPaxosSnapshots_typedefs == TRUE

VARIABLES
    \* @type: REPLICA -> $snapshot;
    snapshot,     \* snapshot[i]: the machine of i after the slots that it has forgotten, and the last of them: DURABLE
    \* @type: Set([to: REPLICA, from: REPLICA, slot: Int, machine: Seq(VALUE)]);
    copies        \* every snapshot ever sent

snapshotVars == <<snapshot, copies>>
allVars == <<vars, snapshotVars>>

-----------------------------------------------------------------------------

\* A machine is the sequence of the commands that it has executed; a no-op does nothing.
\* @type: Seq(VALUE) => Seq(VALUE);
Executed(entries) == SelectSeq(entries, LAMBDA v : v # NoOp)

\* The machine of i after slot n.
MachineAt(i, n) == snapshot[i].machine \o Executed([k \in 1 .. n - Base(i) |-> votes[i][Base(i) + k].val])

\* Replica i forgets what it has accepted in the slots up to n.
Forget(i, n) ==
    votes' = [votes EXCEPT ![i] = [s \in 1 .. Max2(n, Len(@)) |-> IF s <= n THEN NoVote ELSE @[s]]]

SnapshotsInit ==
    /\ Init
    /\ snapshot = [i \in Replica |-> [slot |-> 0, machine |-> <<>>]]
    /\ copies = {}

-----------------------------------------------------------------------------

\* Replica i replaces all that it knows to be decided by its machine. One that collects promises waits: it has asked about its own slots, too.
TakeSnapshot(i) ==
    /\ phase[i] # "prepare"
    /\ commit[i] > Base(i)
    /\ snapshot' = [snapshot EXCEPT ![i] = [slot |-> commit[i], machine |-> MachineAt(i, commit[i])]]
    /\ Forget(i, commit[i])
    /\ UNCHANGED <<maxBal, commit, leaderVars, msgs, historyVars, copies>>

\* Replica j has asked i about slots that i has forgotten, as it wants to lead, or misses them: i sends it its snapshot.
SendSnapshot(i, j) ==
    /\ \E m \in msgs :
        /\ m.to = i
        /\ \/ m.type = "1a" /\ Owner(m.bal) = j /\ m.first <= Base(i)
           \/ m.type = "HeartbeatReply" /\ m.from = j /\ m.missing \in 1 .. Base(i)
    /\ copies' = copies \cup {[to |-> j, from |-> i, slot |-> snapshot[i].slot, machine |-> snapshot[i].machine]}
    /\ UNCHANGED <<vars, snapshot>>

\* Replica i installs a snapshot of j that is ahead of its own commit index. A candidate then asks
\* for promises again, for fewer slots. A leader commits those slots itself.
InstallSnapshot(i, j) ==
    /\ \E c \in copies :
        /\ c.to = i /\ c.from = j
        /\ phase[i] # "lead"
        /\ c.slot > commit[i]
        /\ snapshot' = [snapshot EXCEPT ![i] = [slot |-> c.slot, machine |-> c.machine]]
        /\ commit' = [commit EXCEPT ![i] = c.slot]
        /\ Forget(i, c.slot)
    /\ StepDown(i)
    /\ UNCHANGED <<maxBal, msgs, historyVars, copies>>

\* Replica i promises, unless it is asked about slots that it has forgotten: to the new leader they would look as if i had accepted nothing there.
Phase1bSinceBase(i, b) ==
    /\ \A m \in msgs : m.type = "1a" /\ m.to = i /\ m.bal = b => m.first > Base(i)
    /\ Phase1b(i, b)
    /\ UNCHANGED snapshotVars

\* All other steps of MultiPaxos leave the snapshots as they are.
Otherwise ==
    /\ \/ \E i \in Replica : Phase1a(i)
       \/ \E i, j \in Replica : ReceivePromise(i, j)
       \/ \E i \in Replica : BecomeLeader(i)
       \/ \E i \in Replica : \E v \in Input[i] : Propose(i, v)
       \/ \E i \in Replica : Resend(i)
       \/ \E i \in Replica, b \in 1 .. MaxBallot, s \in 1 .. MaxSlot : Phase2b(i, b, s)
       \/ \E i, j \in Replica, s \in 1 .. MaxSlot : ReceiveAccepted(i, j, s)
       \/ \E i \in Replica : Commit(i)
       \/ \E i \in Replica : Heartbeat(i)
       \/ \E i \in Replica, b \in 1 .. MaxBallot : HandleHeartbeat(i, b)
       \/ \E i, j \in Replica : HandleHeartbeatReply(i, j)
       \/ \E i \in Replica, r \in Read : ClientRead(i, r)
       \/ \E i \in Replica : StartReadRound(i)
       \/ \E i \in Replica : AnswerReads(i)
       \/ \E i \in Crashable : Restart(i)
       \/ \E i \in Replica, S \in SUBSET Replica : LoseQuorum(i, S)
    /\ UNCHANGED snapshotVars

SnapshotsNext ==
    \/ \E i \in Replica, b \in 1 .. MaxBallot : Phase1bSinceBase(i, b)
    \/ \E i \in Compacting : TakeSnapshot(i)
    \/ \E i, j \in Replica : SendSnapshot(i, j)
    \/ \E i, j \in Replica : InstallSnapshot(i, j)
    \/ Otherwise

SnapshotsSpec == SnapshotsInit /\ [][SnapshotsNext]_allVars

-----------------------------------------------------------------------------

\* The types of this module's variables.
CopiesTypeOK ==
    /\ snapshot \in [Replica -> [slot : Slots, machine : Seq(Value)]]
    /\ copies \subseteq [to : Replica, from : Replica, slot : Slots, machine : Seq(Value)]

\* The types of all variables.
SnapshotsTypeOK == TypeOK /\ CopiesTypeOK

\* A snapshot covers exactly the slots whose votes the replica has discarded.
ForgottenIsInSnapshot == \A i \in Replica : snapshot[i].slot = Base(i)

\* A snapshot equals the result of executing the decided commands up to its slot.
SnapshotsAreTrue ==
    \A x \in {snapshot[i] : i \in Replica} \cup {[slot |-> c.slot, machine |-> c.machine] : c \in copies} :
        x.slot <= Len(committed) /\ x.machine = Executed(SubSeq(committed, 1, x.slot))
=============================================================================
