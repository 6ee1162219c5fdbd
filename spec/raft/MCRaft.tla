-------------------------------- MODULE MCRaft --------------------------------
(***************************************************************************)
(* Definitions for bounded models of Raft, which a .cfg file cannot        *)
(* express.                                                                *)
(***************************************************************************)
EXTENDS Raft, TLC

\* The servers of the models, by name.
CONSTANTS
    \* @type: SERVER;
    s1,
    \* @type: SERVER;
    s2,
    \* @type: SERVER;
    s3,
    \* @type: SERVER;
    s4,
    \* @type: SERVER;
    s5

CONSTANTS
    \* @type: Int;
    MaxAppends,     \* how many different AppendEntries requests may be sent
    \* @type: Int;
    MaxRefusals     \* how many different refusals of a vote may be sent

\* Values for Electable. Any real voter may run for election, but models restrict that to stay
\* small.
\* @type: Seq(Set(SERVER));
OneStands == <<{s1}>>
\* @type: Seq(Set(SERVER));
OneTwice == <<{s1}, {s1}>>
\* @type: Seq(Set(SERVER));
OneThenOther == <<{s1}, {s2}>>
\* @type: Seq(Set(SERVER));
OneThenBoth == <<{s1}, {s1, s2}>>
\* @type: Seq(Set(SERVER));
TwoStand == <<{s1, s2}>>
\* @type: Seq(Set(SERVER));
RivalThenOther == <<{s1, s2}, {s2}>>
\* @type: Seq(Set(SERVER));
TwoStandTwice == <<{s1, s2}, {s1, s2}>>
\* @type: Seq(Set(SERVER));
ThreeTerms == <<{s1}, {s2}, {s1}>>
\* @type: Seq(Set(SERVER));
OtherTwice == <<{s1}, {s2}, {s2}>>
\* @type: Seq(Set(SERVER));
OneStays == <<{s1}, {s1, s2}, {s1}>>
\* @type: Seq(Set(SERVER));
OneByOne == <<{s1}, {s2}, {s3}, {s1}, {s2}, {s3}>>
\* @type: Seq(Set(SERVER));
FourTerms == <<{s1}, {s2}, {s1}, {s2}>>
\* @type: Seq(Set(SERVER));
AnyoneAlways == <<Server, Server, Server, Server, Server, Server, Server, Server, Server, Server, Server, Server, Server>>

\* Values for NewVoters.
OneReplaced == {{s1, s3}, {s3}}
FirstReplaced == {{s2, s3}}
FirstAlone == {{s1}}
OtherAlone == {{s2}}
BothVote == {{s1, s2}}
AnyOfTwo == SUBSET {s1, s2}
AnyOfThree == SUBSET {s1, s2, s3}
AllOfFour == {{s1, s2, s3, s4}}
NewOfFive == {{s3, s4, s5}}
SeveralOfFive == {{s1}, {s1, s2, s3}, {s2, s3}, {s3, s4, s5}, {s1, s2, s4}, {s1, s2, s3, s4, s5}}

\* Values for TimeoutOf and LeaseTimeOf of RaftLease.tla. The promises of s2 end before the others' leases, and s2 allows for no drift.
SecondTimesOutEarly == [i \in Server |-> IF i = s2 THEN 1 ELSE 3]
SecondHasShortLease == [i \in Server |-> IF i = s2 THEN 1 ELSE 2]

\* Running servers send entries only with heartbeats, whose limits the caller chooses.
Batching == Pipelining

\* Bounds the AppendEntries requests, because each request may arrive at any later time and so
\* multiplies the states.
AppendsBound == Cardinality({m \in msgs : m.type = "AppendEntriesRequest"}) <= MaxAppends

\* Bounds the refused votes, whose only effect is to carry a term.
RefusalsBound ==
    Cardinality({m \in msgs : m.type \in {"RequestVoteResponse", "RequestPreVoteResponse"} /\ ~ m.voteGranted}) <= MaxRefusals

\* For random walks, which would otherwise spend all terms on failed elections: each further term needs an election or a commit.
TermsAreEarned ==
    LET first == IF elections = {} THEN 0 ELSE -Max({-e.term : e \in elections})
    IN  \A i \in Server : 2 * (currentTerm[i] - first) <= 4 + Cardinality(elections) + Len(committed)

\* For random walks with snapshots and membership changes. MaxConfigs does not count compacted
\* entries, so a log could otherwise outgrow the indexes of TypeOK.
LogsHaveRoom == \A i \in Server : LastIndex(i) + 2 \in Indexes

\* For random walks, which would otherwise use up all commands and reads at once.
ClientsWait == \A i \in Server : LastIndex(i) <= Len(committed) + 5 /\ Cardinality(reading[i].queue) <= 2

\* The candidates s1 and s2 do not answer each other's vote requests.
OthersVote == \A m \in msgs : m.type = "RequestVoteResponse" => m.from \notin {s1, s2}

\* Nobody starts a PreVote after term 1.
NoNewPreVotes == \A m \in msgs : m.type = "RequestPreVoteRequest" => m.term <= 1

\* s1 sends entries only to s2, and s2 only to s3.
FromOneToNext == \A m \in msgs : m.type = "AppendEntriesRequest" => (m.leaderId = s1 /\ m.to = s2) \/ (m.leaderId = s2 /\ m.to = s3)

\* For wide models: more values for Electable, TimeoutOf and LeaseTimeOf.
\* @type: Seq(Set(SERVER));
AnyoneFor26Terms == AnyoneAlways \o AnyoneAlways
\* @type: Seq(Set(SERVER));
AnyoneFor260Terms ==
    LET \* @type: Seq(Set(SERVER));
        twice == AnyoneFor26Terms \o AnyoneFor26Terms
    IN  twice \o twice \o twice \o twice \o twice
ShorterOnSecond == [i \in Server |-> IF i = s2 THEN 90 ELSE 300]
ShorterLeaseOnSecond == [i \in Server |-> IF i = s2 THEN 80 ELSE 270]

\* Replaces CommittedBy in wide models with large indexes. It is the same, except that the history may end before the snapshot does.
CommittedAfterGap(i, n) ==
    LET \* @type: (Int, $entry) => $commit;
        CommitOf(k, entry) ==
            IF Base(i) + k <= Len(committed) /\ committed[Base(i) + k].entry = entry
            THEN committed[Base(i) + k]
            ELSE [entry |-> entry, term |-> currentTerm[i]]
    IN  SubSeq(committed, 1, Min2(Base(i), Len(committed)))
        \o MapSeq(CommitOf, SubSeq(log[i], 1, n - Base(i)))
        \o SubSeq(committed, n + 1, Len(committed))
=============================================================================
