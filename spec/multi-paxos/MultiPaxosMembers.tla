-------------------------- MODULE MultiPaxosMembers ---------------------------
(***************************************************************************)
(* MultiPaxos whose members change, after "Paxos Made Simple", section 3,  *)
(* and Lamport, Malkhi and Zhou, "Reconfiguring a State Machine" (2010).   *)
(*                                                                         *)
(* Who votes is part of what the log decides: some commands say it.  Such  *)
(* a command governs not the next slot, but those from Alpha slots later   *)
(* on.  So a leader may propose in the next Alpha slots at once, and knows *)
(* for each of them whose votes count there.  Any voters may follow any    *)
(* others: each slot has one set of them, and they need have no member in  *)
(* common.                                                                 *)
(*                                                                         *)
(* A leader has promises from those who vote in the slots that it may      *)
(* propose in.  When those are others, its ballot ends, and it begins the  *)
(* next one.  That happens twice for a change: when it is decided, and     *)
(* when the old voters are not needed any more.                            *)
(***************************************************************************)
EXTENDS MultiPaxosSnapshots

CONSTANTS
    \* @type: Int;
    Alpha,          \* a change of voters in slot s takes effect in slot s + Alpha
    \* @type: Set(REPLICA);
    FirstVoters,    \* the initial voters
    \* @type: VALUE -> Set(REPLICA);
    Change,         \* the commands that change the voters, each with its new voters
    \* @type: Set(REPLICA);
    Successor       \* the replicas to which leadership may be transferred

VARIABLES
    \* @type: REPLICA -> Set(REPLICA);
    current,        \* current[i]: in phase "lead", the replicas that recently reported that they are caught up
    \* @type: REPLICA -> Set(REPLICA);
    heard           \* heard[i]: the replicas in current[i] that have reported since i's last commit

membersVars == <<allVars, current, heard>>

ASSUME MembersAssumption ==
    /\ Alpha \in Nat \ {0}
    /\ FirstVoters \subseteq Replica /\ FirstVoters # {}
    /\ DOMAIN Change \subseteq Value /\ Successor \subseteq Replica
    /\ \A v \in DOMAIN Change : Change[v] \subseteq Replica /\ Change[v] # {}

-----------------------------------------------------------------------------

\* Command v changes the voters.
IsChange(v) == v \in DOMAIN Change

\* The voters after the last change among these commands.
\* @type: Seq(VALUE) => Set(REPLICA);
VotersAfter(entries) ==
    LET changes == {k \in DOMAIN entries : IsChange(entries[k])}
    IN  IF changes = {} THEN FirstVoters ELSE Change[entries[Max(changes)]]

\* The voters after the last change up to slot n, according to i. A change is a command, so i's snapshot includes earlier changes.
Newest(i, n) == VotersAfter(MachineAt(i, n))

\* The voters of slot s, which are known once slot s - Alpha is committed. Every change in a snapshot has already taken effect.
VotersAt(i, s) == Newest(i, Max2(s - Alpha, Base(i)))

\* The slots in which i may propose, because it knows their voters.
Window(i) == commit[i] + 1 .. commit[i] + Alpha

\* The voter sets of the slots in which i may propose after committing slot n. There is more than one set while a change has not
\* taken effect yet.
Electorates(i, n) == {VotersAt(i, s) : s \in n + 1 .. n + Alpha}

\* S contains a majority of these voters. Other members of S do not count.
IsMajority(S, voters) == 2 * Cardinality(S \cap voters) > Cardinality(voters)

\* The number of voters that must accept a value, or 0 for a majority. A configuration may replace it.
AcceptQuorum == 0

\* The quorums that choose a value and that elect a leader. With a fixed AcceptQuorum, the number of promises follows the number
\* of voters, so that the two kinds of quorum still intersect after a change.
Choose(S, voters) == IF AcceptQuorum = 0 THEN IsMajority(S, voters) ELSE Cardinality(S \cap voters) >= AcceptQuorum
Promise(S, voters) == IF AcceptQuorum = 0 THEN IsMajority(S, voters) ELSE Cardinality(voters \ S) < AcceptQuorum

\* The last slot before all changes that i has committed take effect, and at least commit[i]. Up to that slot, a deposed leader
\* that did not know them may have proposed a change that undoes them. So a change counts even if it keeps the voters.
LastPending(i) ==
    LET changes == {s \in Max2(commit[i] - Alpha, Base(i)) + 1 .. commit[i] : IsChange(votes[i][s].val)}
    IN  IF changes = {} THEN commit[i] ELSE Max(changes) + Alpha - 1

\* Every change that i has committed has taken effect.
IsSettled(i) == LastPending(i) = commit[i]

\* Only a leader tracks which replicas are caught up.
KeepCurrent ==
    /\ current' = [i \in Replica |-> IF phase'[i] = "lead" THEN current[i] ELSE {}]
    /\ heard' = [i \in Replica |-> IF phase'[i] = "lead" THEN heard[i] ELSE {}]

MembersInit == SnapshotsInit /\ current = [i \in Replica |-> {}] /\ heard = [i \in Replica |-> {}]

-----------------------------------------------------------------------------
\* Leading

\* The last slot that a new leader fills right away. It fills all slots with a reported vote, and all slots before a pending
\* change takes effect, but no slot whose voters are still unknown.
LastAgain(i) ==
    LET before == {s \in Window(i) : VotersAt(i, s) # Newest(i, commit[i])}
    IN  Min2(commit[i] + Alpha, Max({Len(best[i])} \cup before))

\* Replica i leads once it has promises from a quorum of every voter set of the slots in which it may propose. Only a candidate
\* holds promises.
BecomeLeaderOfVoters(i) ==
    /\ phase[i] = "prepare"
    /\ \A voters \in Electorates(i, commit[i]) : Promise(promised[i], voters)
    /\ LastAgain(i) <= MaxSlot
    /\ ProposeAgain(i, LastAgain(i))
    /\ UNCHANGED snapshotVars
    /\ KeepCurrent

\* A new leader can propose only Alpha slots ahead. As those slots are committed, it proposes the remaining reported votes.
\* After those, a leader fills the slots before a committed change takes effect with no-ops.
GoOnProposing(i) ==
    /\ phase[i] = "lead"
    /\ LET last == IF best[i] = <<>> THEN LastPending(i) ELSE LastAgain(i)
       IN  /\ Proposed(i) < last
           /\ last <= MaxSlot
           /\ ProposeAgain(i, last)
    /\ UNCHANGED snapshotVars
    /\ KeepCurrent

\* Leader i proposes a command if it knows the voters of the next slot. Any new voter must be caught up.
ProposeToVoters(i, v) ==
    /\ best[i] = <<>>
    /\ Len(votes[i]) < commit[i] + Alpha
    /\ IsChange(v) => VotersAfter(<<v>>) \subseteq Newest(i, commit[i]) \cup current[i] \cup {i}
    /\ Propose(i, v)
    /\ UNCHANGED snapshotVars
    /\ KeepCurrent

\* The slots up to which each proposal of i was accepted by a quorum of that slot's voters.
DecidedByVoters(i) ==
    {n \in commit[i] + 1 .. Proposed(i) :
        \A s \in commit[i] + 1 .. n : Choose(acks[i][s - commit[i]], VotersAt(i, s))}

\* Leader i commits the decided slots. A replica that has not replied since the previous commit no longer counts as caught up.
\* If the voters of the next slots change, i steps down, because the new voters have not promised. It sends a last heartbeat
\* first, because replicas learn a decision only from a heartbeat at the ballot of their vote.
CommitByVoters(i) ==
    /\ DecidedByVoters(i) # {}
    /\ LET n == Max(DecidedByVoters(i))
       IN  /\ commit' = [commit EXCEPT ![i] = n]
           /\ committed' = CommittedBy(i, n)
           /\ IF Electorates(i, n) = Electorates(i, commit[i])
              THEN /\ acks' = [acks EXCEPT ![i] = SubSeq(@, n - commit[i] + 1, Len(@))]
                   /\ UNCHANGED <<phase, promised, best, reading, msgs>>
              ELSE /\ StepDown(i)
                   /\ SendAll({HeartbeatMsg(j, maxBal[i], n, reading[i].round) : j \in Others(i)})
    /\ current' = [current EXCEPT ![i] = IF phase'[i] = "lead" THEN heard[i] ELSE {}]
    /\ heard' = [heard EXCEPT ![i] = {}]
    /\ UNCHANGED <<maxBal, votes, cast, asked, snapshotVars>>

\* Leader i handles j's reply as in MultiPaxos, and also records whether j is caught up.
HearReply(i, j) ==
    /\ \E m \in msgs :
        /\ HandleReply(i, j, m)
        /\ current' = [current EXCEPT ![i] = IF m.missing = 0 THEN @ \cup {j} ELSE @ \ {j}]
        /\ heard' = [heard EXCEPT ![i] = IF m.missing = 0 THEN @ \cup {j} ELSE @ \ {j}]
    /\ UNCHANGED snapshotVars

\* Leader i asks j, a voter that is caught up, to start a ballot. Only a leader knows which replicas are caught up.
HandOverMsg(i, j) == [type |-> "HandOver", to |-> j, from |-> i, bal |-> maxBal[i]]
HandOver(i, j) ==
    /\ j \in Newest(i, commit[i]) \cap current[i]
    /\ Send(HandOverMsg(i, j))
    /\ UNCHANGED <<maxBal, votes, commit, leaderVars, historyVars, snapshotVars>>
    /\ KeepCurrent

\* A leader that has lost its vote steps down once that change has taken effect.
Retire(i) ==
    /\ phase[i] = "lead"
    /\ i \notin Newest(i, commit[i])
    /\ IsSettled(i)
    /\ StepDown(i)
    /\ UNCHANGED <<maxBal, votes, commit, msgs, historyVars, snapshotVars>>
    /\ KeepCurrent

\* Leader i has heard only from the replicas in S. It steps down unless they contain a quorum of every voter set of the next slots.
LoseQuorumOfVoters(i, S) ==
    /\ CheckQuorum
    /\ phase[i] = "lead"
    /\ ~ \A voters \in Electorates(i, commit[i]) : Choose(S \cup {i}, voters)
    /\ StepDown(i)
    /\ UNCHANGED <<maxBal, votes, commit, msgs, historyVars, snapshotVars>>
    /\ KeepCurrent

-----------------------------------------------------------------------------
\* Reads, and snapshots

\* Leader i queues a read only after it has proposed all reported votes again, because the answer must cover them.
ReadOfVoters(i, r) ==
    /\ best[i] = <<>>
    /\ ClientRead(i, r)
    /\ UNCHANGED snapshotVars
    /\ KeepCurrent

\* Every voter set of the next slots must confirm that i leads, because any of them could elect another leader. Without a batch
\* there are no confirmations.
AnswerReadsOfVoters(i) ==
    /\ \A voters \in Electorates(i, commit[i]) : Choose(reading[i].acks, voters)
    /\ \A q \in reading[i].batch : q.index <= commit[i]
    /\ SendAll({ReadResponse(q.read, commit[i]) : q \in reading[i].batch})
    /\ reading' = [reading EXCEPT ![i].batch = {}, ![i].acks = {}]
    /\ UNCHANGED <<maxBal, votes, commit, phase, promised, best, acks, historyVars, snapshotVars>>
    /\ KeepCurrent

\* A snapshot records the voters but not the slot of a change, so i waits until every change has taken effect. A leader also
\* waits until it has proposed all reported votes again.
TakeSettledSnapshot(i) ==
    /\ IsSettled(i)
    /\ best[i] = <<>>
    /\ TakeSnapshot(i)
    /\ KeepCurrent

-----------------------------------------------------------------------------

\* All other actions do not depend on the voters.
AsBefore ==
    /\ \/ \E i, j \in Replica : SendSnapshot(i, j)
       \/ \E i, j \in Replica : InstallSnapshot(i, j)
       \/ \E i \in Replica, b \in 1 .. MaxBallot : Phase1bSinceBase(i, b)
       \/ /\ \/ \E i \in Replica : Phase1a(i)
             \/ \E i, j \in Replica : ReceivePromise(i, j)
             \/ \E i \in Replica : Resend(i)
             \/ \E i \in Replica, b \in 1 .. MaxBallot, s \in 1 .. MaxSlot : Phase2b(i, b, s)
             \/ \E i, j \in Replica, s \in 1 .. MaxSlot : ReceiveAccepted(i, j, s)
             \/ \E i \in Replica : Heartbeat(i)
             \/ \E i \in Replica, b \in 1 .. MaxBallot : HandleHeartbeat(i, b)
             \/ \E i \in Replica : StartReadRound(i)
             \/ \E i \in Crashable : Restart(i)
          /\ UNCHANGED snapshotVars
    /\ KeepCurrent

MembersNext ==
    \/ \E i \in Replica : BecomeLeaderOfVoters(i)
    \/ \E i \in Replica : GoOnProposing(i)
    \/ \E i \in Replica : \E v \in Input[i] : ProposeToVoters(i, v)
    \/ \E i \in Replica : CommitByVoters(i)
    \/ \E i, j \in Replica : HearReply(i, j)
    \/ \E i \in Replica, j \in Successor : HandOver(i, j)
    \/ \E i \in Replica : Retire(i)
    \/ \E i \in Replica, r \in Read : ReadOfVoters(i, r)
    \/ \E i \in Replica : AnswerReadsOfVoters(i)
    \/ \E i \in Compacting : TakeSettledSnapshot(i)
    \/ \E i \in Replica, S \in SUBSET Replica : LoseQuorumOfVoters(i, S)
    \/ AsBefore

MembersSpec == MembersInit /\ [][MembersNext]_membersVars

-----------------------------------------------------------------------------

\* Every variable has its declared type.
MembersTypeOK ==
    /\ StateTypeOK
    /\ msgs \subseteq Messages \cup [type : {"HandOver"}, to : Replica, from : Replica, bal : Ballots]
    /\ CopiesTypeOK
    /\ current \in [Replica -> SUBSET Replica] /\ heard \in [Replica -> SUBSET Replica]

\* The voters of slot s according to the committed log. No replica may propose in s before they are known.
VotersIn(s) == VotersAfter(SubSeq(committed, 1, s - Alpha))

\* The values that a quorum of the slot's voters accepted at a single ballot.
ChosenByVoters(s) ==
    LET here == {c \in cast : c.slot = s}
        isChosen(x) ==
            /\ s - Alpha <= Len(committed)
            /\ Choose({c.acc : c \in {d \in here : d.bal = x.bal /\ d.val = x.val}}, VotersIn(s))
    IN  {x.val : x \in {y \in here : isChosen(y)}}

\* Two values are never both chosen in a slot, even when the voters change.
VotersAgree == \A s \in 1 .. MaxSlot : Cardinality(ChosenByVoters(s)) <= 1

\* Every entry that a replica has committed was chosen.
LearnedWasChosen == \A i \in Replica : \A s \in Base(i) + 1 .. commit[i] : VoteAt(votes[i], s).val \in ChosenByVoters(s)

\* A replica proposes only in slots whose voters it knows.
ProposedInWindow == \A c \in cast : c.slot <= Len(committed) + Alpha

\* A candidate's or leader's variables are empty in the other phases, except that a leader keeps best until it has proposed it.
LeadersHaveTheirOwn ==
    \A i \in Replica :
        /\ phase[i] # "prepare" => promised[i] = {}
        /\ phase[i] = "idle" => best[i] = <<>>
        /\ phase[i] = "lead" => IF best[i] = <<>> THEN Proposed(i) = Len(votes[i]) ELSE Proposed(i) < Len(best[i])
        /\ phase[i] # "lead" => acks[i] = <<>> /\ reading[i] = NoReading /\ current[i] = {}
        /\ heard[i] \subseteq current[i]

\* A candidate becomes leader only with the promises of a quorum for every slot in its window.
PromisesCoverWindow ==
    [][\A i \in Replica : phase[i] = "prepare" /\ phase'[i] = "lead" => \A s \in Window(i) : Promise(promised[i], VotersAt(i, s))]_phase

\* A new voter is either the leader or has reported that it is caught up.
VotersHaveLearned ==
    LET said(j, ballots) == \E m \in msgs : m.type = "HeartbeatReply" /\ m.from = j /\ m.bal \in ballots /\ m.missing = 0
    IN  /\ \A i \in Replica : \A j \in current[i] : said(j, {maxBal[i]})
        /\ \A c \in cast : IsChange(c.val) =>
            \A j \in Change[c.val] \ FirstVoters : said(j, 1 .. c.bal) \/ \E b \in 1 .. c.bal : j = Owner(b)
=============================================================================
