----------------------------- MODULE OldMembers -----------------------------
(***************************************************************************)
(* Two more rules for a cluster with members from before 0.2.0. A server   *)
(* refuses the membership changes that release 1 would ignore, because     *)
(* that member would keep counting the old majorities. And a snapshot that *)
(* is too long for one message moves to chunks in spite of old members.    *)
(***************************************************************************)
EXTENDS Upgrades

VARIABLES
    heard,      \* the servers from which each upgraded server has had a message since its start
    movedEarly  \* whether a long snapshot has moved to chunks

allVars == <<vars, heard, movedEarly>>

MaxWhole == 200000000

OldInit == Init /\ heard = [i \in Server |-> {}] /\ movedEarly = FALSE

Forget(i) == heard' = [heard EXCEPT ![i] = {}] /\ UNCHANGED movedEarly
Hear(m) == heard' = [heard EXCEPT ![m.to] = IF IsModern(m.to) THEN @ \cup {m.from} ELSE @] /\ UNCHANGED movedEarly

MoveEarly(i, length) ==
    /\ node[i].running /\ IsModern(i) /\ length > MaxWhole
    /\ folder' = [folder EXCEPT ![i].chunks = TRUE] /\ movedEarly' = TRUE
    /\ UNCHANGED <<node, newest, msgs, heard>>

OldNext ==
    \/ \E i \in Server :
        \/ \E r \in Releases : Start(i, r) /\ Forget(i)
        \/ Work(i) /\ UNCHANGED <<heard, movedEarly>>
        \/ MoveEarly(i, MaxWhole + 1)
    \/ \E m \in msgs : Receive(m) /\ Hear(m)

OldSpec == OldInit /\ [][OldNext]_allVars

-----------------------------------------------------------------------------
Change ==
    [type : {"AddLearner", "AddServer", "RemoveServer", "ChangeVoters", "TransferLeadership"},
     j : Server, isRaft : BOOLEAN]

Ignores(release, change) ==
    release = 1 /\ change.type # "TransferLeadership" /\ (change.isRaft => change.type = "ChangeVoters")

Staying(members, change) == IF change.type = "RemoveServer" THEN members \ {change.j} ELSE members

Refuses(i, members, change) ==
    \E j \in Staying(members, change) \cap heard[i] : Ignores(node[i].known[j], change)

\* A rule for operators: change the members only if the leader has heard from those that run release 1.
HasHeardOldMembers(i) == \A j \in Founders : node[j].release = 1 => j \in heard[i]

NoChangeIsIgnored ==
    \A i \in Server : IsModern(i) /\ HasHeardOldMembers(i) /\ RollbacksAreKnown =>
        \A change \in Change :
            (\E j \in Staying(Founders, change) : Ignores(node[j].release, change)) => Refuses(i, Founders, change)
=============================================================================
