--------------------------- MODULE MCMultiPaxosBug ---------------------------
(***************************************************************************)
(* Deliberate bugs for MultiPaxos. Each model in bugs/ replaces an         *)
(* operator with a broken version, and must then violate a property. A     *)
(* label such as X1 names the mutant that puts the same bug into the code. *)
(***************************************************************************)
EXTENDS MCMultiPaxos

CONSTANT r4

\* One replica appears twice in Order.
TwicePlaced == <<r1, r2, r1>>

\* A leader with two commands.
BothFirst == [i \in Replica |-> IF i = r1 THEN {v1, v2} ELSE {}]

-----------------------------------------------------------------------------

\* A replica goes beyond the model's last ballot. Replaces OwnBallots.
OwnBallotsCountOn(i) == {b \in maxBal[i] + 1 .. maxBal[i] + Len(Order) : Owner(b) = i}

\* X10. A single replica is a quorum, so quorums need not intersect. Replaces IsQuorum.
AnyoneIsQuorum(S) == S # {}

\* X1. A new leader ignores the reported votes. Replaces Proposal.
ProposalIsNoOp(i, s) == NoOp

\* X2. The lower vote instead of the higher. Replaces Higher.
Lower(x, y) == IF y.bal # 0 /\ (x.bal = 0 \/ y.bal < x.bal) THEN y ELSE x

\* X3. A follower accepts a ballot below its promise. Replaces Phase2b.
Phase2bBreaksPromise(i, b, s) ==
    /\ phase[i] = "lead" => b >= maxBal[i]
    /\ \E m \in msgs :
        /\ m.type = "2a" /\ m.to = i /\ m.bal = b /\ m.slot = s
        /\ votes' = [votes EXCEPT ![i] = Put(@, s, Vote(b, m.val))]
        /\ cast' = cast \cup Votes(i, b, [k \in {s} |-> m.val])
    /\ See(i, Max2(b, maxBal[i]))
    /\ Send(Msg2b(i, b, s))
    /\ UNCHANGED <<commit, committed, asked>>

\* X11. A replica keeps its promise only in the slots that it already knows. Replaces Phase2b.
Phase2bKnownSlots(i, b, s) ==
    /\ b >= maxBal[i] \/ s > Len(votes[i])
    /\ Phase2bBreaksPromise(i, b, s)

\* X7. Accepting does not raise the highest ballot seen. Replaces Phase2b.
Phase2bForgetsSeen(i, b, s) ==
    /\ \E m \in msgs :
        /\ m.type = "2a" /\ m.to = i /\ m.bal = b /\ m.slot = s
        /\ b >= maxBal[i]
        /\ votes' = [votes EXCEPT ![i] = Put(@, s, Vote(b, m.val))]
        /\ cast' = cast \cup Votes(i, b, [k \in {s} |-> m.val])
    /\ Send(Msg2b(i, b, s))
    /\ UNCHANGED <<maxBal, leaderVars, commit, committed, asked>>

\* A replica accepts a value other than the proposed value. Replaces Phase2b.
Phase2bMakesUp(i, b, s) ==
    /\ \E m \in msgs : m.type = "2a" /\ m.to = i /\ m.bal = b /\ m.slot = s
    /\ b >= maxBal[i]
    /\ votes' = [votes EXCEPT ![i] = Put(@, s, Vote(b, NoOp))]
    /\ cast' = cast \cup Votes(i, b, [k \in {s} |-> NoOp])
    /\ See(i, b)
    /\ Send(Msg2b(i, b, s))
    /\ UNCHANGED <<commit, committed, asked>>

\* X8. Promises for any ballot count. Replaces ReceivePromise.
ReceivePromiseOfAnyBallot(i, j) ==
    /\ \E m \in msgs :
        /\ m.type = "1b" /\ m.to = i /\ m.from = j
        /\ phase[i] = "prepare"
        /\ promised' = [promised EXCEPT ![i] = @ \cup {j}]
        /\ best' = [best EXCEPT ![i] =
                       [s \in 1 .. Max2(Len(@), m.first - 1 + Len(m.votes)) |->
                           IF s < m.first THEN VoteAt(@, s) ELSE Higher(VoteAt(@, s), VoteAt(m.votes, s - m.first + 1))]]
    /\ UNCHANGED <<maxBal, votes, commit, phase, acks, reading, msgs, historyVars>>

\* A leader that proposes commands that no client asked for. Replaces Propose.
ProposeAnything(i, wanted) ==
    /\ phase[i] = "lead"
    /\ Len(votes[i]) < MaxSlot
    /\ \E v \in Value :
       LET s == Len(votes[i]) + 1
       IN  /\ votes' = [votes EXCEPT ![i] = Append(@, Vote(maxBal[i], v))]
           /\ SendAll({Msg2a(j, maxBal[i], s, v) : j \in Others(i)})
           /\ cast' = cast \cup Votes(i, maxBal[i], [k \in {s} |-> v])
    /\ acks' = [acks EXCEPT ![i] = Append(@, {i})]
    /\ UNCHANGED <<maxBal, commit, phase, promised, best, reading, committed, asked>>

\* A leader treats the first uncommitted slot as free. Replaces Propose.
ProposeAfterCommit(i, v) ==
    /\ phase[i] = "lead"
    /\ commit[i] < MaxSlot
    /\ LET s == commit[i] + 1
       IN  /\ votes' = [votes EXCEPT ![i] = Put(@, s, Vote(maxBal[i], v))]
           /\ SendAll({Msg2a(j, maxBal[i], s, v) : j \in Others(i)})
           /\ cast' = cast \cup Votes(i, maxBal[i], [k \in {s} |-> v])
           /\ acks' = [acks EXCEPT ![i] = IF s > Len(votes[i]) THEN Append(@, {i}) ELSE @]
    /\ UNCHANGED <<maxBal, commit, phase, promised, best, reading, committed, asked>>

\* X9. Acceptances at any ballot count. Replaces ReceiveAccepted.
ReceiveAcceptedOfAnyBallot(i, j, s) ==
    /\ \E m \in msgs : m.type = "2b" /\ m.to = i /\ m.from = j /\ m.slot = s
    /\ phase[i] = "lead"
    /\ s \in commit[i] + 1 .. Len(votes[i])
    /\ acks' = [acks EXCEPT ![i][s - commit[i]] = @ \cup {j}]
    /\ UNCHANGED <<maxBal, votes, commit, phase, promised, best, reading, msgs, historyVars>>

\* A leader commits slots out of order. Replaces Decided.
DecidedOutOfOrder(i) == {n \in commit[i] + 1 .. Proposed(i) : IsQuorum(acks[i][n - commit[i]])}

\* A replica commits its own vote in a decided slot, whatever the vote's ballot. Replaces Learned.
LearnedBySlot(i, b, n) ==
    Max({commit[i]} \cup {k \in commit[i] + 1 .. n : \A s \in commit[i] + 1 .. k : VoteAt(votes[i], s) # NoVote})

\* A replica that believes an old heartbeat. Replaces Learned.
LearnedAgain(i, b, n) == IF \A s \in 1 .. n : VoteAt(votes[i], s).bal = b THEN n ELSE commit[i]

\* A new leader assumes that it already knows every committed slot. Replaces ClientRead.
ClientReadAtCommit(i, r) ==
    /\ phase[i] = "lead"
    /\ asked[r] = -1
    /\ reading' = [reading EXCEPT ![i].queue = @ \cup {[read |-> r, index |-> commit[i]]}]
    /\ asked' = [asked EXCEPT ![r] = Len(committed)]
    /\ UNCHANGED <<maxBal, votes, commit, phase, promised, best, acks, msgs, cast, committed>>

\* A leader that does not ask whether it still leads. Replaces AnswerReads.
AnswerUnconfirmed(i) ==
    /\ reading[i].batch # {}
    /\ \A q \in reading[i].batch : q.index <= commit[i]
    /\ SendAll({ReadResponse(q.read, commit[i]) : q \in reading[i].batch})
    /\ reading' = [reading EXCEPT ![i].batch = {}, ![i].acks = {}]
    /\ UNCHANGED <<maxBal, votes, commit, phase, promised, best, acks, historyVars>>

\* Any reply confirms a read, even a reply to a heartbeat from before the read. Replaces
\* HandleHeartbeatReply.
OldReplyConfirms(i, j) ==
    /\ \E m \in msgs :
        /\ m.type = "HeartbeatReply" /\ m.to = i /\ m.from = j
        /\ m.bal = maxBal[i]
        /\ phase[i] = "lead"
        /\ reading' = [reading EXCEPT ![i].acks = IF reading[i].batch # {} THEN @ \cup {j} ELSE @]
    /\ UNCHANGED <<maxBal, votes, commit, phase, promised, best, acks, msgs, historyVars>>

\* A replica sends messages to itself. Replaces Others.
Everybody(i) == Replica

\* A leader still acts as leader after a crash. Replaces HandleHeartbeatReply.
FormerLeaderProposes(i, j) ==
    /\ \E m \in msgs :
        /\ m.type = "HeartbeatReply" /\ m.to = i /\ m.from = j
        /\ m.bal = maxBal[i]
        /\ SendAll({Msg2a(j, maxBal[i], s, votes[i][s].val) : s \in m.missing .. (IF m.missing = 0 THEN -1 ELSE commit[i])})
    /\ UNCHANGED <<maxBal, votes, commit, leaderVars, historyVars>>

\* A replica keeps its collected promises when it sees a higher ballot. Replaces StepDown.
StepDownKeepsPromises(i) ==
    /\ phase' = [phase EXCEPT ![i] = "idle"]
    /\ acks' = [acks EXCEPT ![i] = <<>>]
    /\ reading' = [reading EXCEPT ![i] = NoReading]
    /\ UNCHANGED <<promised, best>>

\* A leader times out and starts another ballot. Replaces Phase1a.
Phase1aOfAnybody(i) ==
    /\ OwnBallots(i) # {}
    /\ LET b == Min(OwnBallots(i))
       IN  /\ maxBal' = [maxBal EXCEPT ![i] = b]
           /\ SendAll({Msg1a(j, b, commit[i] + 1) : j \in Others(i)})
    /\ phase' = [phase EXCEPT ![i] = "prepare"]
    /\ promised' = [promised EXCEPT ![i] = {i}]
    /\ best' = [best EXCEPT ![i] = votes[i]]
    /\ acks' = [acks EXCEPT ![i] = <<>>]
    /\ reading' = [reading EXCEPT ![i] = NoReading]
    /\ UNCHANGED <<votes, commit, historyVars>>

\* A new batch of reads overwrites an unconfirmed batch. Replaces StartReadRound.
StartReadRoundTooEarly(i) ==
    /\ reading[i].queue # {}
    /\ reading' = [reading EXCEPT ![i] = [queue |-> {}, batch |-> @.queue, round |-> @.round + 1, acks |-> {i}]]
    /\ UNCHANGED <<maxBal, votes, commit, phase, promised, best, acks, msgs, historyVars>>

\* X5, X6. The highest ballot seen is not on disk, only the votes are. Replaces Restart.
RestartForgetsBallot(i) ==
    /\ maxBal' = [maxBal EXCEPT ![i] = Max({0} \cup {votes[i][s].bal : s \in 1 .. Len(votes[i])})]
    /\ StepDown(i)
    /\ UNCHANGED <<votes, commit, msgs, historyVars>>

\* The votes are not on disk, only the highest ballot is. Replaces Restart.
RestartForgetsVotes(i) ==
    /\ votes' = [votes EXCEPT ![i] = <<>>]
    /\ commit' = [commit EXCEPT ![i] = 0]
    /\ StepDown(i)
    /\ UNCHANGED <<maxBal, msgs, historyVars>>
=============================================================================
