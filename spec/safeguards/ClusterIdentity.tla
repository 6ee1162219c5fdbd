--------------------------- MODULE ClusterIdentity --------------------------
(***************************************************************************)
(* The protocols assume that each name stands for one disk of one cluster. *)
(* This module specifies how a host decides whether to handle the messages *)
(* of a visitor, although other clusters use the same names.               *)
(*                                                                         *)
(* The code is directory.ts, cluster-identity.ts, tcp/handshake.ts and     *)
(* disk/data-directory.ts in src/node/server.                              *)
(***************************************************************************)
EXTENDS Naturals, FiniteSets

CONSTANTS
    Folder,       \* records with a name, cluster-wide settings, a creation time, and a cluster that no rule reads
    FirstMembers

VARIABLES
    knows,  \* knows[f]: the directories whose ids f has stored, and f itself: DURABLE
    id      \* id[f]: the term that created the cluster id of f, or 0 if it has none: DURABLE

Init == knows = [f \in Folder |-> {f}] /\ id = [f \in Folder |-> 0]

\* A server runs only with the name and settings of its directory, so the directory stands for the
\* server.
MayOpen(f, name, settings) == name = f.name /\ settings = f.settings

NamesIn(folders) == {f.name : f \in folders}
KnowsMajority(f, voters) == 2 * Cardinality(NamesIn(knows[f]) \cap voters) > Cardinality(voters)
Disagree(f, g, name) == \E x \in knows[f], y \in knows[g] : x.name = name /\ y.name = name /\ x # y

\* Each cluster began with a majority of its initial members, and two majorities share a name.
DisagreeOnFounder(f, g) == \E name \in FirstMembers : Disagree(f, g, name)
HaveIds(f, g) == id[f] # 0 /\ id[g] # 0
ShareFolder(f, g) == knows[f] \cap knows[g] # {}

IsSameCluster(f, g) ==
    \/ HaveIds(f, g) /\ id[f] = id[g]
    \/ f \in knows[g] /\ g \in knows[f]
    \/ ~DisagreeOnFounder(f, g) /\ (HaveIds(f, g) => ShareFolder(f, g))

\* g knows the name of f by another directory.
IsReplacement(f, g) == Disagree(f, g, f.name)
SettingsDiffer(f, g) == f.settings # g.settings

\* A server also needs this handshake with all others before it first takes part.
Welcomes(host, visitor) == ~SettingsDiffer(host, visitor) /\ ~IsReplacement(visitor, host)

Admits(host, visitor) == Welcomes(host, visitor) /\ ~IsReplacement(host, visitor) /\ IsSameCluster(host, visitor)

\* The only initial member asks nobody before it starts, so its empty directory becomes a second
\* cluster.
IsFounder(f) == FirstMembers = {f.name}

\* These compare f with the directory that g knows under the same name.
IsYounger(f, g) == \E x \in knows[g] : x.name = f.name /\ x.created < f.created
IsOlder(f, g) == \E x \in knows[g] : x.name = f.name /\ x.created > f.created
KnowsNoThird(f, g) == knows[f] \subseteq {f, g}

\* A bootstrap node or a member of the library (isOpen) then stops, even if it refuses the visitor.
\* isEdited holds if the visitor's options have a new address for the host, at which it may have
\* found another server.
HasLostFolder(host, visitor, isOpen, isEdited) ==
    /\ IsReplacement(host, visitor)
    /\ \/ /\ IsFounder(host) /\ IsYounger(host, visitor) /\ ~isEdited
          /\ isOpen \/ ~SettingsDiffer(host, visitor)
       \/ /\ KnowsNoThird(host, visitor) /\ ~SettingsDiffer(host, visitor)
          /\ ~(IsOlder(host, visitor) /\ isEdited)

\* A host never changes the directory of a name.
Learn(host, folders, newId) ==
    /\ knows' = [knows EXCEPT ![host] = @ \cup {f \in folders : f.name \notin NamesIn(@)}]
    /\ id' = [id EXCEPT ![host] = IF newId > @ THEN newId ELSE @]

\* The visitor connects and sends its directory.
Visit(host, visitor) == IF Admits(host, visitor) THEN Learn(host, knows[visitor], id[visitor]) ELSE UNCHANGED <<knows, id>>

\* Any two leaders that create an id then know a common directory.
MayCreateId(f, voters) == KnowsMajority(f, voters)

Lead(f, term, voters) ==
    /\ id' = [id EXCEPT ![f] = IF @ = 0 /\ MayCreateId(f, voters) THEN term ELSE @]
    /\ UNCHANGED knows
=============================================================================
