-------------------------- MODULE MCClusterIdentity -------------------------
(***************************************************************************)
(* Servers of several clusters connect to each other in any order.         *)
(***************************************************************************)
EXTENDS ClusterIdentity

CONSTANT MaxTerm

Cluster(n, names, settings) == [name : names, cluster : {n}, created : {n}, settings : {settings}]

\* A cluster was created again with the same names.
Twins == Cluster(1, {"a", "b", "c"}, "raft") \cup Cluster(2, {"b", "c"}, "raft")

\* d joined later, and its name has a second directory. e runs another protocol.
Latecomers == Cluster(1, {"a", "b", "d"}, "raft") \cup Cluster(2, {"d"}, "raft") \cup Cluster(3, {"e"}, "pull-raft")

\* The bootstrap node a has lost its directory. Its second cluster uses the same names.
Refounded == {[name |-> name, cluster |-> n, created |-> n, settings |-> "raft"] : name \in {"a", "b", "c"}, n \in 1 .. 2}

VotersOf(f) == IF f.cluster = 1 \/ f.name \in FirstMembers THEN FirstMembers ELSE {f.name}

\* The assumption: servers of different clusters meet only in these cases. Otherwise an empty
\* directory joins the first cluster that connects to it.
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

\* Every member that has heard of the lost directory stops the bootstrap node of the second cluster.
SecondFounderStops == \A f, g \in Folder, isOpen \in BOOLEAN :
    IsFounder(f) /\ ~IsFounder(g) /\ g.cluster < f.cluster /\ f.name \in NamesIn(knows[g]) => HasLostFolder(f, g, isOpen, FALSE)

\* Only an earlier cluster at the same address can stop a server that knows another member.
HealthyServersGoOn == \A f, g \in Folder, isOpen, isEdited \in BOOLEAN :
    f.name # g.name /\ knows[f] # {f} /\ HasLostFolder(f, g, isOpen, isEdited) => g.cluster < f.cluster /\ ~isEdited

\* A server that joins connects to the bootstrap node first.
JoinsFounder(f, g) == IF f.cluster = g.cluster THEN KnowsMajority(f, FirstMembers) \/ KnowsMajority(g, FirstMembers)
                      ELSE KnowsMajority(f, FirstMembers) /\ KnowsMajority(g, FirstMembers)

\* Each bug model replaces one rule with one of these operators.
Always(x, y) == TRUE
Never(x, y) == FALSE
=============================================================================
