-------------------------- MODULE LaggingUpgrades --------------------------
(***************************************************************************)
(* An upgrade while the members change. Upgrades lets a server decide from *)
(* a list with all founders. Here each server has its own list, which may  *)
(* lag, so a server decides only what a leader has confirmed.              *)
(*                                                                         *)
(* Entries and snapshots are omitted, because Upgrades covers them.        *)
(***************************************************************************)
EXTENDS Upgrades

VARIABLES
    members,    \* the committed members
    proposed,   \* the members after the open change, if there is one
    view,       \* the members, as each server knows them
    leader,     \* the latest leader
    leaders,    \* the servers that believe that they lead
    confirmed,  \* the newest release that a leader has confirmed. Its answer may arrive at any later time
    reached     \* history: the newest release to which all members of some moment had been upgraded

group == <<members, proposed, view, leader, leaders>>
allVars == <<vars, group, confirmed, reached>>

Least(S) == CHOOSE r \in S : \A other \in S : r <= other

LaggingInit ==
    /\ Init
    /\ members = Founders /\ proposed = Founders /\ view = [i \in Server |-> Founders]
    /\ leader \in Founders /\ leaders = {leader}
    /\ confirmed = 1 /\ reached = Least(Releases)

-----------------------------------------------------------------------------
\* The leader adds or removes j.
Propose(j) ==
    /\ proposed = members /\ j # leader
    /\ proposed' = IF j \in members THEN members \ {j} ELSE members \cup {j}
    /\ view' = [view EXCEPT ![leader] = proposed']
    /\ UNCHANGED <<members, leader, leaders>>

Commit == members' = proposed /\ UNCHANGED <<proposed, view, leader, leaders>>

CatchUp(i) ==
    /\ view' = [view EXCEPT ![i] = proposed]
    /\ leaders' = (leaders \ {i}) \cup {leader}
    /\ UNCHANGED <<members, proposed, leader>>

\* A new leader may drop the open change.
Elect(i) ==
    /\ i \in view[i] /\ view[i] \in {members, proposed}
    /\ leader' = i /\ leaders' = leaders \cup {i} /\ proposed' = view[i]
    /\ UNCHANGED <<members, view>>

-----------------------------------------------------------------------------
\* A read round that begins in this step shows that no later leader existed.
StillLeads(i) == i = leader
IsSettled == proposed = members

Confirm(i) ==
    /\ node[i].running
    /\ i \in leaders /\ StillLeads(i) /\ IsSettled
    /\ confirmed' = Max(confirmed, Least({node[i].known[j] : j \in view[i]}))

MayEnable(f) == f <= confirmed

Upgrade(i) ==
    \/ \E r \in Releases : Start(i, r)
    \/ \E f \in Format : MayEnable(f) /\ Enable(i, view[i], f)
    \/ \E j \in Server \ {i} : Handle(Message(j, i, "other", 1)) /\ UNCHANGED msgs

LaggingNext ==
    /\ \E i \in Server :
        \/ Upgrade(i) /\ UNCHANGED <<group, confirmed>>
        \/ (Propose(i) \/ Commit \/ CatchUp(i) \/ Elect(i)) /\ UNCHANGED <<vars, confirmed>>
        \/ Confirm(i) /\ UNCHANGED <<vars, group>>
    /\ reached' = Max(reached, Least({newest'[j] : j \in members'}))

LaggingSpec == LaggingInit /\ [][LaggingNext]_allVars

-----------------------------------------------------------------------------
\* Nothing becomes final before every member is upgraded or removed.
NoMemberIsLeftBehind == \A i \in Server : node[i].enabled <= reached
=============================================================================
