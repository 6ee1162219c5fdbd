--------------------------- MODULE TraceMultiPaxos ---------------------------
(***************************************************************************)
(* Translates the trace log of a replica into steps of MultiPaxos.         *)
(* TraceRaft.tla explains the method.                                      *)
(***************************************************************************)
EXTENDS MultiPaxosOnDisk, MultiPaxosMembers, NamedBallots, TLC

CONSTANT
    Header    \* the replicas' constants, from the first line of their logs

TraceReplica == {Header.Replica[k] : k \in DOMAIN Header.Replica}
TraceOrder == Header.Order
TraceMaxEntries == Header.MaxEntries
TraceInput == [i \in TraceReplica |-> STRING]

\* If the header does not describe membership changes, the members are fixed.
TraceAlpha == IF "Alpha" \in DOMAIN Header THEN Header.Alpha ELSE 1073741823
TraceFirstVoters == IF "FirstVoters" \in DOMAIN Header THEN {Header.FirstVoters[k] : k \in DOMAIN Header.FirstVoters} ELSE TraceReplica

-----------------------------------------------------------------------------
\* The action of a line, for actions that involve neither membership nor snapshots.
PlainStep(i, line) ==
    LET named == line.action IN
    CASE named = "Phase1a" -> Phase1a(i)
      [] named = "ReceivePromise" -> ReceivePromise(i, line.j)
      [] named = "Resend" -> Resend(i)
      [] named = "Phase2b" -> Phase2b(i, line.b, line.s)
      [] named = "ReceiveAccepted" -> ReceiveAccepted(i, line.j, line.s)
      [] named = "Heartbeat" -> Heartbeat(i)
      [] named = "HandleHeartbeat" -> HandleHeartbeat(i, line.b)
      [] named = "StartReadRound" -> StartReadRound(i)
      [] named = "Restart" -> Restart(i) \/ ("n" \in DOMAIN line /\ RestartBehind(i, line.n))

\* The action that a line names.
MembersStep(i, line) ==
    LET named == line.action IN
    CASE named = "BecomeLeader" -> BecomeLeaderOfVoters(i)
      [] named = "GoOnProposing" -> GoOnProposing(i)
      [] named = "Propose" -> ProposeToVoters(i, line.v)
      [] named = "Commit" -> CommitByVoters(i)
      [] named = "HandleHeartbeatReply" -> HearReply(i, line.j)
      [] named = "HandOver" -> HandOver(i, line.j)
      [] named = "Retire" -> Retire(i)
      [] named = "LoseQuorum" -> LoseQuorumOfVoters(i, {line.heard[k] : k \in DOMAIN line.heard})
      [] named = "ClientRead" -> ReadOfVoters(i, line.r)
      [] named = "AnswerReads" -> AnswerReadsOfVoters(i)
      [] named = "TakeSnapshot" -> TakeSettledSnapshot(i)
      [] named = "Phase1b" -> Phase1bSinceBase(i, line.b) /\ KeepCurrent
      [] named = "SendSnapshot" -> SendSnapshot(i, line.j) /\ KeepCurrent
      [] named = "InstallSnapshot" -> InstallSnapshot(i, line.j) /\ KeepCurrent
      [] OTHER -> PlainStep(i, line) /\ UNCHANGED snapshotVars /\ KeepCurrent

TraceStep(i, line) == MembersStep(i, line)

\* The variables that a line sets before its step: its message and its read. A log abbreviates a
\* state machine to its last membership change.
TraceGiven(line) ==
    LET received == IF "m" \in DOMAIN line THEN {line.m} ELSE {}
        machine(m) == IF "members" \in DOMAIN m THEN <<m.members>> ELSE <<>>
    IN  [msgs |-> {m \in received : m.type # "Snapshot"},
         copies |-> {[to |-> m.to, from |-> m.from, slot |-> m.slot, machine |-> machine(m)] : m \in {n \in received : n.type = "Snapshot"}},
         asked |-> IF "r" \in DOMAIN line THEN line.r :> -1 ELSE <<>>]

\* The messages that a step adds to the given message.
TraceSent ==
    msgs \cup {LET sent == [type |-> "Snapshot", to |-> c.to, from |-> c.from, slot |-> c.slot]
               IN  IF c.machine = <<>> THEN sent ELSE [members |-> c.machine[1]] @@ sent : c \in copies}

\* A leader proposes while it writes its own vote.
TraceLeavesEarly(m) == m.type = "2a"

\* The state of replica i as a log shows it. A log contains only the lengths of best and acks,
\* because they can cover all slots.
MembersSeen(i) ==
    [maxBal |-> maxBal[i],
     base |-> Base(i),
     lastSlot |-> Len(votes[i]),
     lastVote |-> VoteAt(votes[i], Max2(1, Len(votes[i]))).bal,
     commit |-> commit[i],
     phase |-> phase[i],
     promised |-> promised[i],
     best |-> Len(best[i]),
     acks |-> Len(acks[i]),
     reading |-> reading[i],
     current |-> current[i],
     heard |-> heard[i]]

TraceSeen(i) == MembersSeen(i)

\* The durable state, as a log shows it after a start.
TraceDisk(i) == [votes |-> SubSeq(votes[i], Base(i) + 1, Len(votes[i]))]

\* Checked at each step: the committed slots of replica i match the slots that leaders have
\* committed.
TraceProperties(i) ==
    [LearnedIsChosen |->
        \A k \in Max2(commit[i], snapshot'[i].slot) + 1 .. commit'[i] :
            /\ k <= Len(committed')
            /\ committed'[k] = votes'[i][k].val
            /\ k <= Len(committed) => committed'[k] = committed[k]]

-----------------------------------------------------------------------------
\* Definitions that the configuration replaces

\* The same as Base.
TraceBase(i) == snapshot[i].slot

\* Membership changes come from the log, and not from a model's constants.
TraceChange == <<>>

\* A membership change lists its voters between commas. Other commands are hashes.
TraceIsChange(v) == SubSeq(v, 1, 1) = ","

\* The replicas that a string lists between commas. The engine caches the result.
TraceNamed[v \in STRING] ==
    IF v = ""
    THEN {}
    ELSE {j \in TraceReplica : Len(v) > Len(j) + 1 /\ SubSeq(v, 1, Len(j) + 2) = "," \o j \o ","} \cup TraceNamed[Tail(v)]

TraceVotersAfter(entries) == IF entries = <<>> THEN TraceFirstVoters ELSE TraceNamed[entries[Len(entries)]]

\* No action reads the history of votes.
TraceVotes(i, b, values) == {}

\* The changes up to slot n that i knows, in order. Committed slots are the same on all replicas
\* (LearnedIsChosen), and the engine caches selections from a prefix.
TraceChanges(i, n) ==
    SelectSeq(SubSeq(committed, 1, Min2(n, commit[i])), TraceIsChange)
    \o SelectSeq([k \in 1 .. n - commit[i] |-> votes[i][commit[i] + k].val], TraceIsChange)

\* The changes after slot m.
TraceChangesAfter(i, m, n) == LET all == TraceChanges(i, n) IN SubSeq(all, Len(TraceChanges(i, m)) + 1, Len(all))

\* State machines, without the commands that no action reads.
TraceMachineAt(i, n) ==
    LET changes == TraceChangesAfter(i, TraceBase(i), n)
    IN  IF changes = <<>> THEN snapshot[i].machine ELSE <<changes[Len(changes)]>>

\* Faster equivalents of Electorates, LastAgain and DecidedByVoters, which do not visit every slot.
TraceElectorates(i, n) ==
    LET first == Max2(n + 1 - Alpha, TraceBase(i))
        changes == TraceChangesAfter(i, first, n)
    IN  {Newest(i, first)} \cup {VotersAfter(<<changes[k]>>) : k \in DOMAIN changes}

TraceLastAgain(i) ==
    LET first == Max2(commit[i] + 1 - Alpha, TraceBase(i))
        before == IF TraceChangesAfter(i, first, commit[i]) = <<>>
                  THEN {}
                  ELSE {s \in first .. commit[i] : Newest(i, s) # Newest(i, commit[i])}
    IN  Min2(commit[i] + Alpha, Max({Len(best[i])} \cup {s + Alpha : s \in before}))

\* In the logs of earlier releases, a snapshot waits only for changes that replace the voters.
TraceIsSettled(i) == Electorates(i, commit[i]) = {Newest(i, commit[i])}

\* The end of the longest prefix of m .. n that satisfies IsRight.
TraceLast(m, n, IsRight(_)) ==
    IF \A s \in m .. n : IsRight(s) THEN n ELSE (CHOOSE s \in m .. n : ~ IsRight(s) /\ \A k \in m .. s - 1 : IsRight(k)) - 1

TraceDecidedByVoters(i) ==
    commit[i] + 1 .. TraceLast(commit[i] + 1, Proposed(i), LAMBDA s : Choose(acks[i][s - commit[i]], VotersAt(i, s)))

\* The quorums for accepting and promising. They are majorities unless the header sets AcceptSize.
TraceChoose(S, voters) == Cardinality(S \cap voters) >= IF "AcceptSize" \in DOMAIN Header THEN Header.AcceptSize ELSE Cardinality(voters) \div 2 + 1
TracePromise(S, voters) ==
    IF "AcceptSize" \in DOMAIN Header
    THEN Cardinality(S \cap voters) >= Cardinality(voters) + 1 - Header.AcceptSize
    ELSE TraceChoose(S, voters)

\* The position in Order decides which replica owns a ballot. From 2^30 on, the replica's name
\* decides.
TraceOwner(b) == NamedOwner(Order, Header.Replica, LAMBDA i : Header.Place[i], b)

\* Ballots are unbounded, so this set contains only the next ballot of i.
TraceOwnBallots(i) ==
    LET places == IF "Place" \in DOMAIN Header THEN {Header.Place[i]} ELSE {k - 1 : k \in {n \in DOMAIN Order : Order[n] = i}}
    IN  {b \in {NextAtPlace(Order, place, maxBal[i]) : place \in places} : TraceOwner(b) = i}

\* Put, Learned and CommittedBy for logs of thousands of slots. The last assumes that i's committed slots agree with the history.
TracePut(log, s, vote) ==
    IF s <= Len(log)
    THEN [log EXCEPT ![s] = vote]
    ELSE log \o [k \in 1 .. s - Len(log) |-> IF k = s - Len(log) THEN vote ELSE NoVote]

TraceLearned(i, b, n) == Max2(commit[i], TraceLast(commit[i] + 1, n, LAMBDA s : VoteAt(votes[i], s).bal = b))

TraceCommittedBy(i, n) ==
    IF n <= Len(committed) /\ \A s \in commit[i] + 1 .. n : committed[s] = votes[i][s].val
    THEN committed
    ELSE SubSeq(committed, 1, commit[i])
         \o [k \in 1 .. n - commit[i] |-> votes[i][commit[i] + k].val]
         \o SubSeq(committed, n + 1, Len(committed))

\* The configuration requires a next-state relation, although the logs determine each step.
TraceNext == UNCHANGED membersVars
=============================================================================
