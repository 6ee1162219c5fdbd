------------------------ MODULE MCMultiPaxosMembersBug ------------------------
(***************************************************************************)
(* The mistakes that people make when members change.  Each operator here  *)
(* stands in for one of MultiPaxosMembers in a *_bug.cfg model, and the    *)
(* model must then be violated.                                            *)
(***************************************************************************)
EXTENDS MCMultiPaxosMembers

\* A new leader proposes again all that was reported, also where it does not know yet who votes: in place of LastAgain.
LastReported(i) == Len(best[i])

\* A change never governs: in place of VotersAt.
VotersAtFirst(i, s) == FirstVoters

\* A change governs as soon as it is decided, also the slots that were proposed before: in place of VotersAt.
VotersByNow(i, s) == Newest(i, commit[i])

\* A leader whose voters have changed goes on with its ballot, for which the new ones have not promised: in place of CommitByVoters.
CommitAndGoOn(i) ==
    /\ phase[i] = "lead"
    /\ DecidedByVoters(i) # {}
    /\ LET n == Max(DecidedByVoters(i))
       IN  /\ commit' = [commit EXCEPT ![i] = n]
           /\ committed' = CommittedBy(i, n)
           /\ acks' = [acks EXCEPT ![i] = SubSeq(@, n - commit[i] + 1, Len(@))]
    /\ UNCHANGED <<maxBal, votes, phase, promised, best, reading, msgs, cast, asked, snapshotVars>>
    /\ KeepCurrent

\* A new leader has promises of those who voted at first: in place of BecomeLeaderOfVoters.
BecomeLeaderOfFirst(i) ==
    /\ phase[i] = "prepare"
    /\ IsMajority(promised[i], FirstVoters)
    /\ ProposeAgain(i, LastAgain(i))
    /\ UNCHANGED snapshotVars
    /\ KeepCurrent

\* Replaces Promise. The number of promises is computed from the initial voters, so it is too small once more voters have joined.
PromiseAsAtFirst(S, voters) == Cardinality(S \cap voters) > Cardinality(FirstVoters) - AcceptQuorum

\* A snapshot is taken while a change is still to come into force: in place of IsSettled.
IsAlwaysSettled(i) == TRUE

\* A leader believes those who voted at first that there is no other one: in place of AnswerReadsOfVoters.
AnswerReadsOfFirst(i) ==
    /\ reading[i].batch # {}
    /\ IsMajority(reading[i].acks, FirstVoters)
    /\ \A q \in reading[i].batch : q.index <= commit[i]
    /\ SendAll({ReadResponse(q.read, commit[i]) : q \in reading[i].batch})
    /\ reading' = [reading EXCEPT ![i].batch = {}, ![i].acks = {}]
    /\ UNCHANGED <<maxBal, votes, commit, phase, promised, best, acks, historyVars, snapshotVars>>
    /\ KeepCurrent

\* A leader takes a read before it has proposed again all that was reported: in place of ReadOfVoters.
ReadBehind(i, r) ==
    /\ ClientRead(i, r)
    /\ UNCHANGED snapshotVars
    /\ KeepCurrent

\* Whoever answers gets a vote, whether it misses something or not: in place of HearReply.
HearAnyReply(i, j) ==
    /\ HandleHeartbeatReply(i, j)
    /\ current' = [current EXCEPT ![i] = @ \cup {j}]
    /\ heard' = heard
    /\ UNCHANGED snapshotVars

\* Anybody gets a vote: in place of ProposeToVoters.
ProposeAnybody(i, v) ==
    /\ best[i] = <<>>
    /\ Len(votes[i]) < commit[i] + Alpha
    /\ Propose(i, v)
    /\ UNCHANGED snapshotVars
    /\ KeepCurrent

\* A leader proposes wherever it likes: in place of ProposeToVoters.
ProposeAnywhere(i, v) ==
    /\ best[i] = <<>>
    /\ IsChange(v) => VotersAfter(<<v>>) \subseteq Newest(i, commit[i]) \cup current[i]
    /\ Propose(i, v)
    /\ UNCHANGED snapshotVars
    /\ KeepCurrent

\* Whoever does not lead any more still knows who answered it: in place of KeepCurrent.
KeepAllCurrent == UNCHANGED <<current, heard>>

\* A leader remembers the message in the place of its sender: in place of HearReply.
HearReplyItself(i, j) ==
    /\ \E m \in msgs :
        /\ HandleReply(i, j, m)
        /\ current' = [current EXCEPT ![i] = @ \cup {m}]
        /\ heard' = heard
    /\ UNCHANGED snapshotVars
=============================================================================
