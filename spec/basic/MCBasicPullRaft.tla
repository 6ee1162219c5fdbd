-------------------------------------- MODULE MCBasicPullRaft --------------------------------------
\* BasicPullRaft with the bounds of its models.
EXTENDS BasicPullRaft, TLC

CONSTANTS
    (* @type: $server;           *) s1,
    (* @type: $server;           *) s2,
    (* @type: $server;           *) s3,
    (* @type: Seq(Set($server)); *) Electable,
    (* @type: Int;               *) MaxIndex,
    (* @type: Int;               *) MaxMessages

INSTANCE BasicBounds

\* TLC cannot use a symmetry that comes from an instance, so BasicBounds does not define it.
ServerSymmetry == Permutations(Server)

\* A server may pull and report at any time, so with MaxMessages alone, millions of states come
\* before the first rollback. This constraint divides the number among the types of messages. It
\* also keeps servers silent in term 0, where their messages would triple the states.
FewOfEachType ==
    LET Count(type) == Cardinality({m \in msgs : m.type = type})
    IN  /\ \A m \in msgs : currentTerm[m.from] > 0
        /\ Count("RequestVote") <= 4
        /\ Count("RequestVoteResponse") <= 2
        /\ \A type \in {"PullEntries", "PullEntriesResponse", "UpdatePosition"} : Count(type) <= 1

\* The messages by which server i, in term t, pulls from j, in term u.
\* @type: ($server, Int, $server, Int) => Set(<<Str, $server, $server, Int>>);
Pull(i, t, j, u) == {<<"PullEntries", i, j, t>>, <<"PullEntriesResponse", j, i, u>>}

\* The reports of i to j, in any term.
\* @type: ($server, $server) => Set(<<Str, $server, $server, Int>>);
Reports(i, j) == {<<"UpdatePosition", i, j, t>> : t \in 0 .. MaxTerm}

\* Server s2 pulls from the leader s1, and reports to it.
Direct == Only({Vote(s2, s1, 1)} \cup Pull(s2, 1, s1, 1) \cup Reports(s2, s1))

\* Entries travel from s1 through s2 to s3, whose report commits them.
Chain ==
    Only({Vote(s2, s1, 1)} \cup Pull(s2, 1, s1, 1) \cup Pull(s3, 1, s2, 1) \cup Reports(s3, s1))

\* Server s3 elects s1 and asks it for entries. It elects s2 before they arrive, and reports to s1.
StaleMessages == {Vote(s3, s1, 1), Vote(s3, s2, 2)} \cup Pull(s3, 1, s1, 1) \cup Reports(s3, s1)
Stale == Only(StaleMessages)

\* The same, and then s1 pulls from s2.
StaleThenRollback == Only(StaleMessages \cup Pull(s1, 2, s2, 2))

\* Reports of empty logs would multiply the states.
NoEmptyReports == \A m \in msgs : m.type = "UpdatePosition" => m.body.lastLogIndex > 0

\* Server s3 elects s1 and then s2. These two pull from each other, and only s1 rolls back.
Conflict ==
    Only({Vote(s3, s1, 1), Vote(s3, s2, 2)} \cup Pull(s1, 2, s2, 2) \cup Pull(s2, 2, s1, 2))
====================================================================================================
