-------------------------- MODULE MCClusterIdentity -------------------------
(***************************************************************************)
(* Servers of several clusters connect to each other in any order.         *)
(***************************************************************************)
EXTENDS ClusterIdentity

CONSTANT MaxTerm

Cluster(n, names, settings) == [name : names, cluster : {n}, settings : {settings}]

\* A cluster was created again with the same names.
Twins == Cluster(1, {"a", "b", "c"}, "raft") \cup Cluster(2, {"b", "c"}, "raft")

\* d joined later, and its name has a second folder. e runs another protocol.
Latecomers == Cluster(1, {"a", "b", "d"}, "raft") \cup Cluster(2, {"d"}, "raft") \cup Cluster(3, {"e"}, "pull-raft")

VotersOf(f) == IF f.cluster = 1 \/ f.name \in FirstMembers THEN FirstMembers ELSE {f.name}

\* The assumption: servers of different clusters meet only in these cases. Otherwise an empty folder
\* joins the first cluster that connects to it.
MayMeet(f, g) ==
    \/ f.cluster = g.cluster
    \/ f.settings # g.settings
    \/ KnowsMajority(f, FirstMembers) /\ KnowsMajority(g, FirstMembers)
    \/ id[f] # 0 /\ id[g] # 0
    \/ f.name \in NamesIn(knows[g]) \/ g.name \in NamesIn(knows[f])

Meetings == {pair \in Folder \X Folder : pair[1].name # pair[2].name /\ MayMeet(pair[1], pair[2])}

\* Real ids have a random part, so no id is created twice.
IsNextTerm(t) == (\A f \in Folder : id[f] < t) /\ \E f \in Folder : id[f] = t - 1

Next ==
    \/ \E pair \in Meetings : Visit(pair[1], pair[2])
    \/ \E f \in Folder, t \in 1 .. MaxTerm : IsNextTerm(t) /\ Lead(f, t, VotersOf(f))

Spec == Init /\ [][Next]_<<knows, id>>

ClustersStayApart == \A f \in Folder : \A g \in knows[f] : g.cluster = f.cluster
NoClusterSplits == \A f, g \in Folder : f.cluster = g.cluster => Admits(f, g)

\* Each bug model replaces one rule with one of these operators.
Always(x, y) == TRUE
Never(x, y) == FALSE
=============================================================================
