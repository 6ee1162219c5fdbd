----------------------------- MODULE MCVisitors -----------------------------
(***************************************************************************)
(* Servers of two clusters connect in every way, even with empty           *)
(* directories.                                                            *)
(***************************************************************************)
EXTENDS Visitors, MCClusterIdentity

TwoPairs == Cluster(1, {"a", "b"}, "raft") \cup Cluster(2, {"b", "c"}, "raft")

KeyOf(f) == f.cluster
Ways(f, g) == [keys : {<<KeyOf(f), KeyOf(g)>>}, isOpen : BOOLEAN, isListed : BOOLEAN, isAdded : BOOLEAN]

VisitorsNext == \E pair \in Meetings : \E how \in Ways(pair[1], pair[2]) : Connect(pair[1], pair[2], how)
VisitorsSpec == Init /\ [][VisitorsNext]_<<knows, id>>

\* This holds even without keys.
OneFolderPerName == \A f, g \in Folder : \A how \in Ways(f, g) :
    f.name # g.name /\ Handles(f, g, how) => \A known \in knows[f] : known.name = g.name => known = g

NoKey(f) == 0
=============================================================================
