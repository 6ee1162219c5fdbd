----------------------------- MODULE MCPaxosBug -----------------------------
(***************************************************************************)
(* Deliberate bugs for Paxos. Each model in bugs/ replaces an operator     *)
(* with a broken version, and must then violate a property. A label such   *)
(* as X1 names the mutant that puts the same bug into the code.            *)
(***************************************************************************)
EXTENDS MCPaxos

\* X10. Quorums that do not intersect: two groups that can decide without knowing of each other.
Loners == {{a} : a \in Acceptor}

\* Replaces QuorumsIntersect, so that a model with Loners can run and show the damage.
NotAssumed == TRUE

-----------------------------------------------------------------------------

\* A proposer goes beyond the model's last ballot. Replaces Phase1a.
Phase1aCountsOn(p, b) ==
    /\ bal' = [bal EXCEPT ![p] = @ + 2]
    /\ phase' = [phase EXCEPT ![p] = "prepare"]
    /\ promises' = [promises EXCEPT ![p] = {}]
    /\ Send(Msg1a(bal'[p]))
    /\ UNCHANGED <<acceptorVars, learned>>

\* X8, one half. The promises collected for a lower ballot are kept for the next. Replaces Phase1a.
Phase1aKeepsPromises(p, b) ==
    /\ Owner[b] = p
    /\ b > bal[p]
    /\ bal' = [bal EXCEPT ![p] = b]
    /\ phase' = [phase EXCEPT ![p] = "prepare"]
    /\ Send(Msg1a(b))
    /\ UNCHANGED <<promises, acceptorVars, learned>>

\* A proposer may use another proposer's ballot. Replaces Phase1a.
Phase1aTakesAny(p, b) ==
    /\ b > bal[p]
    /\ bal' = [bal EXCEPT ![p] = b]
    /\ phase' = [phase EXCEPT ![p] = "prepare"]
    /\ promises' = [promises EXCEPT ![p] = {}]
    /\ Send(Msg1a(b))
    /\ UNCHANGED <<acceptorVars, learned>>

\* The acceptor promises for a ballot that nobody has started. Replaces Phase1b.
Phase1bUnasked(a, b) ==
    /\ b > maxBal[a]
    /\ maxBal' = [maxBal EXCEPT ![a] = b]
    /\ Send(Msg1b(a, b, maxVBal[a], maxVal[a]))
    /\ UNCHANGED <<proposerVars, maxVBal, maxVal, learned>>

\* X1. The proposer asks for its own value, whatever the promises say. Replaces Proposable.
ProposableIsOwn(p) == Input[p]

\* X2. The lowest vote of the quorum instead of the highest. Replaces HighestVotes.
LowestVotes(p) ==
    {m \in promises[p] : m.maxVBal # -1 /\ \A n \in promises[p] : n.maxVBal # -1 => m.maxVBal <= n.maxVBal}

\* A proposer may propose a value that no client has submitted. Replaces Proposable.
ProposableIsAnything(p) ==
    IF HighestVotes(p) = {} THEN Value ELSE {m.maxVal : m \in HighestVotes(p)}

\* X3. An acceptor accepts a ballot below its promise. Replaces Phase2b.
Phase2bBreaksPromise(a, b, v) ==
    /\ Msg2a(b, v) \in msgs
    /\ maxBal' = [maxBal EXCEPT ![a] = IF b > @ THEN b ELSE @]
    /\ maxVBal' = [maxVBal EXCEPT ![a] = b]
    /\ maxVal' = [maxVal EXCEPT ![a] = v]
    /\ Send(Msg2b(a, b, v))
    /\ UNCHANGED <<proposerVars, learned>>

\* X7. Accepting does not raise the highest ballot seen. Replaces Phase2b.
Phase2bForgetsSeen(a, b, v) ==
    /\ Msg2a(b, v) \in msgs
    /\ b >= maxBal[a]
    /\ maxVBal' = [maxVBal EXCEPT ![a] = b]
    /\ maxVal' = [maxVal EXCEPT ![a] = v]
    /\ Send(Msg2b(a, b, v))
    /\ UNCHANGED <<proposerVars, maxBal, learned>>

\* After a prepare request, an acceptor accepts any value. Replaces Phase2b.
Phase2bMakesUp(a, b, v) ==
    /\ Msg1a(b) \in msgs
    /\ b >= maxBal[a]
    /\ maxBal' = [maxBal EXCEPT ![a] = b]
    /\ maxVBal' = [maxVBal EXCEPT ![a] = b]
    /\ maxVal' = [maxVal EXCEPT ![a] = v]
    /\ Send(Msg2b(a, b, v))
    /\ UNCHANGED <<proposerVars, learned>>

\* X9. A learner adds up acceptances from different ballots. Replaces Learn.
LearnByValue(l, b, v) ==
    /\ HasQuorum(UNION {AcceptedBy(c, v) : c \in Ballot})
    /\ learned' = [learned EXCEPT ![l] = v]
    /\ UNCHANGED <<proposerVars, acceptorVars, msgs>>

\* X6. The proposer's ballot was not on its disk, so it uses it again. Replaces RestartProposer.
RestartProposerForgets(p) ==
    /\ bal' = [bal EXCEPT ![p] = -1]
    /\ phase' = [phase EXCEPT ![p] = "idle"]
    /\ promises' = [promises EXCEPT ![p] = {}]
    /\ UNCHANGED <<acceptorVars, learned, msgs>>

\* X5. Only the acceptance was on the acceptor's disk, not the promise. Replaces RestartAcceptor.
RestartAcceptorForgetsPromise(a) ==
    /\ maxBal' = [maxBal EXCEPT ![a] = maxVBal[a]]
    /\ UNCHANGED <<proposerVars, maxVBal, maxVal, learned, msgs>>

\* Only the promise was on the acceptor's disk, not the acceptance. Replaces RestartAcceptor.
RestartAcceptorForgetsVote(a) ==
    /\ maxVBal' = [maxVBal EXCEPT ![a] = -1]
    /\ maxVal' = [maxVal EXCEPT ![a] = None]
    /\ UNCHANGED <<proposerVars, maxBal, learned, msgs>>
=============================================================================
