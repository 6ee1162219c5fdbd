------------------------ MODULE MCMultiPaxosMembersBug ------------------------
(***************************************************************************)
(* Deliberate bugs for MultiPaxosMembers. Each model in bugs/ replaces an  *)
(* operator with a broken version, and must then violate a property.       *)
(***************************************************************************)
EXTENDS MCMultiPaxosMembers

\* A new leader proposes all reported values, even in slots whose voters it does not know yet.
\* Replaces LastAgain.
LastReported(i) == Len(best[i])

\* A membership change never takes effect. Replaces VotersAt.
VotersAtFirst(i, s) == FirstVoters

\* A change takes effect as soon as it is decided, even in slots that are already proposed. Replaces
\* VotersAt.
VotersByNow(i, s) == Newest(i, commit[i])

\* A leader keeps its ballot after a change, although the new voters have not promised it. Replaces
\* CommitByVoters.
CommitAndGoOn(i) ==
    /\ phase[i] = "lead"
    /\ DecidedByVoters(i) # {}
    /\ LET n == Max(DecidedByVoters(i))
       IN  /\ commit' = [commit EXCEPT ![i] = n]
           /\ committed' = CommittedBy(i, n)
           /\ acks' = [acks EXCEPT ![i] = SubSeq(@, n - commit[i] + 1, Len(@))]
    /\ UNCHANGED <<maxBal, votes, phase, promised, best, reading, msgs, cast, asked, snapshotVars>>
    /\ KeepCurrent

\* A candidate counts promises from the initial voters. Replaces BecomeLeaderOfVoters.
BecomeLeaderOfFirst(i) ==
    /\ phase[i] = "prepare"
    /\ IsMajority(promised[i], FirstVoters)
    /\ LastAgain(i) <= MaxSlot
    /\ ProposeAgain(i, LastAgain(i))
    /\ UNCHANGED snapshotVars
    /\ KeepCurrent

\* Replaces Promise. The number of promises is computed from the initial voters, so it is too small once more voters have joined.
PromiseAsAtFirst(S, voters) == Cardinality(S \cap voters) > Cardinality(FirstVoters) - AcceptQuorum

\* A replica takes a snapshot while a change has yet to take effect. Replaces IsSettled.
IsAlwaysSettled(i) == TRUE

\* The initial voters confirm reads. Replaces AnswerReadsOfVoters.
AnswerReadsOfFirst(i) ==
    /\ reading[i].batch # {}
    /\ IsMajority(reading[i].acks, FirstVoters)
    /\ \A q \in reading[i].batch : q.index <= commit[i]
    /\ SendAll({ReadResponse(q.read, commit[i]) : q \in reading[i].batch})
    /\ reading' = [reading EXCEPT ![i].batch = {}, ![i].acks = {}]
    /\ UNCHANGED <<maxBal, votes, commit, phase, promised, best, acks, historyVars, snapshotVars>>
    /\ KeepCurrent

\* A leader accepts a read before it has proposed all reported values. Replaces ReadOfVoters.
ReadBehind(i, r) ==
    /\ ClientRead(i, r)
    /\ UNCHANGED snapshotVars
    /\ KeepCurrent

\* Any replica that replies may become a voter, even if it lacks slots. Replaces HearReply.
HearAnyReply(i, j) ==
    /\ HandleHeartbeatReply(i, j)
    /\ current' = [current EXCEPT ![i] = @ \cup {j}]
    /\ heard' = heard
    /\ UNCHANGED snapshotVars

\* Any replica may become a voter. Replaces ProposeToVoters.
ProposeAnybody(i, v) ==
    /\ best[i] = <<>>
    /\ Len(votes[i]) < commit[i] + Alpha
    /\ Propose(i, v)
    /\ UNCHANGED snapshotVars
    /\ KeepCurrent

\* A leader proposes in any slot. Replaces ProposeToVoters.
ProposeAnywhere(i, v) ==
    /\ best[i] = <<>>
    /\ IsChange(v) => VotersAfter(<<v>>) \subseteq Newest(i, commit[i]) \cup current[i]
    /\ Propose(i, v)
    /\ UNCHANGED snapshotVars
    /\ KeepCurrent

\* A former leader remembers which replicas have replied. Replaces KeepCurrent.
KeepAllCurrent == UNCHANGED <<current, heard>>

\* A leader stores the reply instead of its sender. Replaces HearReply.
HearReplyItself(i, j) ==
    /\ \E m \in msgs :
        /\ HandleReply(i, j, m)
        /\ current' = [current EXCEPT ![i] = @ \cup {m}]
        /\ heard' = heard
    /\ UNCHANGED snapshotVars
=============================================================================
