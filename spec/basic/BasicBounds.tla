---------------------------------------- MODULE BasicBounds ----------------------------------------
\* The constraints that make the models of BasicRaft and BasicPullRaft finite.
EXTENDS Integers, FiniteSets, Sequences

CONSTANTS
    Server, s1, s2, s3,
    Electable,   \* Electable[t]: the servers that may be candidates in term t
    MaxIndex,    \* the length of the longest log
    MaxMessages  \* the number of different messages that may be sent

VARIABLES currentTerm, votedFor, log, msgs

MaxTerm == Len(Electable)

Bounded ==
    /\ Cardinality(msgs) <= MaxMessages
    /\ \A i \in Server :
        /\ currentTerm[i] <= MaxTerm
        /\ votedFor[i] = i => i \in Electable[currentTerm[i]]
        /\ Len(log[i]) <= MaxIndex

\* Values for Electable, which a configuration cannot express.
\* @type: Seq(Set($server));
OneTerm == <<{s1}>>
\* @type: Seq(Set($server));
Rivals == <<{s1, s2}>>
\* @type: Seq(Set($server));
InTurn == <<{s1}, {s2}>>
\* @type: Seq(Set($server));
Again == <<{s1}, {s1}>>
\* @type: Seq(Set($server));
ThenRivals == <<{s1}, {s1, s2}>>
TwiceInTurn == InTurn \o InTurn
\* @type: Seq(Set($server));
AnybodyTwice == <<Server, Server>>
\* @type: Seq(Set($server));
Anybody == <<Server, Server, Server, Server, Server, Server>>

\* Besides requests for votes, only these messages are sent. Each is <<type, from, to, term>>.
\* @type: Set(<<Str, $server, $server, Int>>) => Bool;
Only(allowed) ==
    \A m \in msgs : m.type = "RequestVote" \/ <<m.type, m.from, m.to, m.term>> \in allowed
\* @type: ($server, $server, Int) => <<Str, $server, $server, Int>>;
Vote(i, j, t) == <<"RequestVoteResponse", i, j, t>>

OnlyVotes == Only({Vote(i, j, t) : i, j \in Server, t \in 1 .. MaxTerm})

\* Server s3 elects s1 and then s2, which therefore write different logs.
TwoLeaders == Only({Vote(s3, s1, 1), Vote(s3, s2, 2)})
====================================================================================================
