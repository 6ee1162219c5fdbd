------------------------------ MODULE MCRaftEtcd ------------------------------
(***************************************************************************)
(* Bounds for the models of RaftEtcd.                                      *)
(***************************************************************************)
EXTENDS RaftEtcd, MCRaft

CONSTANTS
    Ticking,      \* the servers that send heartbeats when they lead
    QuorumCheck,  \* BOOLEAN: replaces CheckQuorum, because an adapter receives only constants
    Slow          \* for the adapter: the servers that handle the next message before they have stored new entries

HeartbeatsBound == \A m \in msgs : m.type = "HeartbeatRequest" => m.leaderId \in Ticking

\* Only s4 receives heartbeats.
HeartbeatsToLast == \A m \in msgs : m.type = "HeartbeatRequest" => m.to = s4

\* More values for Electable.
OneThreeTimes == <<{s1}, {s1}, {s1}>>
AllOnce == <<Server>>
ThreeInTurn == <<{s1}, {s2}, {s3}>>

Numbered == <<s1, s2, s3, s4, s5>>

\* The followers s3, s4 and s5 are interchangeable, so none of them gets ahead of the previous one.
FollowersInOrder ==
    \A k \in 4 .. Cardinality(Server) :
        LET Progress(j) == currentTerm[j] + Len(log[j]) + commitIndex[j] + matchIndex[s1][j]
        IN  Progress(Numbered[k]) <= Progress(Numbered[k - 1])

\* Leader s1 fills its log before any follower receives an entry.
ProposalsFirst == \A j \in Server \ {s1} : log[j] # <<>> => LastIndex(s1) = MaxIndex

\* Server s2 only helps s1 to a majority: it votes, and stores entries in their order. The interesting follower is s3.
SecondOnlyHelps ==
    /\ votedFor[s3] = Nil
    /\ commitIndex[s2] <= 1
    /\ \A m \in msgs : m.type = "AppendEntriesResponse" /\ m.from = s2 => m.success
    /\ matchIndex[s1][s2] > 0 => matchIndex[s1][s3] > 0

\* Server s3 never answers, so one refusal does not decide an election.
ThirdIsDown == currentTerm[s3] = 0 /\ \A m \in msgs : "from" \in DOMAIN m => m.from # s3

\* For random walks, which would otherwise use up all commands at once.
FewUncommitted == \A i \in Server : Cardinality({n \in LogIndexes(i) : n > Len(committed) /\ log[i][n].type = "value"}) <= 3

LatestTerm == Max({currentTerm[i] : i \in Server})

\* For random walks, which would otherwise spend all terms on failed elections: only a server that can win starts a new term, and
\* only if no candidate can still win the latest one.
ElectionsSucceed ==
    LET CanWin(i) ==
            /\ currentTerm[i] = LatestTerm
            /\ Decides({j \in Server \ votesRefused[i] : UpToDate(j, LastIndex(i), LastTerm(i))}, Config(i))
    IN  \A i \in Server : currentTerm'[i] > currentTerm[i] /\ state'[i] = "Candidate" =>
            /\ currentTerm[i] = LatestTerm
            /\ Decides({j \in Server : UpToDate(j, LastIndex(i), LastTerm(i))}, Config(i))
            /\ \A j \in Server : state[j] = "Candidate" => ~CanWin(j)

-----------------------------------------------------------------------------
\* A script leads the search to logs that conflict. Script[t] names the servers that take part in term t, and the terms of the entries
\* in each log when term t starts. In every state that the search reaches, `conform` still tries every input and every old message.

Script == <<>>

Phase(servers, logs) == [servers |-> servers, logs |-> logs]
FirstPhase(servers) == Phase(servers, <<>>)

FollowsScript ==
    LET phase == Script[LatestTerm']
        Local(i) == <<currentTerm[i], log[i], state[i], commitIndex[i], nextIndex[i], flow[i]>>
        TermsOf(i) == [n \in DOMAIN log[i] |-> log[i][n].term]
    IN  LatestTerm' > 0 =>
            /\ \A i \in Server : Local(i)' # Local(i) => i \in phase.servers /\ currentTerm'[i] = LatestTerm'
            /\ \A m \in msgs' \ msgs : m.term = LatestTerm'
            /\ LatestTerm' > LatestTerm => \A k \in DOMAIN phase.logs : TermsOf(Numbered[k]) = phase.logs[k]

\* The terms of a log that the first leader has filled.
Ones == [n \in 1 .. MaxIndex |-> 1]

\* With ThreeTerms, as in Figure 8 of the paper: s1 leads again and has entries of term 1, while s2 has an entry of term 2.
Figure8 == <<FirstPhase({s1, s2}), Phase(Server, <<Ones, <<>>, <<>>>>), Phase(Server, <<Ones, <<2>>, <<>>>>)>>

\* With ThreeTerms: after a common entry, the follower s2 has entries of a later term than the leader.
LaterEntries == <<FirstPhase({s1, s2}), Phase(Server, <<Ones, <<1>>, <<>>>>), Phase(Server, <<Ones, <<1, 2, 2>>, <<>>>>)>>

\* With ThreeInTurn: after a common entry, the follower s1 has entries of an earlier term than the leader.
EarlierEntries == <<FirstPhase({s1, s2}), Phase({s2, s3}, <<Ones, <<1>>, <<>>>>), Phase({s1, s3}, <<Ones, <<1, 2>>, <<1, 2>>>>)>>

\* Like EarlierEntries, but the leader has two entries of term 2, so it can skip one of them after a rejection.
TwoEntriesToSkip == [EarlierEntries EXCEPT ![3].logs = <<Ones, <<1, 2, 2>>, <<1, 2, 2>>>>]

\* With OneThenOther: the learner s4 stays in term 1 until the second leader's entry conflicts with one that s4 has yet to receive.
LateLearner == <<FirstPhase({s1, s2, s4}), Phase({s2, s3, s4}, <<Ones, <<1, 1>>, <<>>, <<1>>>>)>>

\* With LateLearner: no request is rejected, and s4 has at most one entry of term 1.
LearnerLags ==
    /\ \A m \in msgs : m.type = "AppendEntriesResponse" => m.success
    /\ currentTerm[s4] = 1 => LastIndex(s4) <= 1
    /\ matchIndex[s1][s2] <= 1 /\ (matchIndex[s1][s4] > 0 => LastIndex(s1) = MaxIndex)

\* Only the leader of the last term sends entries.
LastLeaderSends == \A m \in msgs : m.type = "AppendEntriesRequest" => m.term = MaxTerm

\* In a script, s3 only votes.
ThirdOnlyVotes == log[s3] = <<>>
=============================================================================
