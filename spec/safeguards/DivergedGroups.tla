--------------------------- MODULE DivergedGroups ---------------------------
(***************************************************************************)
(* DivergedHistory.tla with a second group, which always has three voters. *)
(* The server may also recover while its witness is away.                  *)
(***************************************************************************)
EXTENDS DivergedHistory

Groups == {1, 2}
HasRecovered == "recovered" \in Outcomes

\* One history serves all groups.
IsRecorded(group) == TRUE

\* The outcome is never "alone", because the server is not the only voter of all groups.
CommitIn(group) ==
    /\ result = "apart"
    /\ runs' = [runs EXCEPT ![Len(runs)] = IF @ = "none" /\ IsRecorded(group) THEN "committed" ELSE @]
    /\ hasForked' = (isOld /\ ~HasRecovered)
    /\ UNCHANGED <<isOld, isAlone, leads, result>>

\* A second witness leads groups from which the first is now removed, and the server catches up.
Recover ==
    /\ result = "apart" /\ isOld /\ Outcomes = {"none"} /\ ~isAlone
    /\ runs' = [runs EXCEPT ![Len(runs)] = "recovered"]
    /\ UNCHANGED <<isOld, isAlone, leads, hasForked, result>>

\* Commits after a recovery are no fork. But the witness must forget what the server had confirmed.
MeetLater ==
    IF HasRecovered
    THEN result = "apart" /\ result' = "witness forgets" /\ UNCHANGED <<isOld, runs, isAlone, leads, hasForked>>
    ELSE Meet(FALSE)

GroupsNext ==
    \/ \E old, alone \in BOOLEAN : Start(old, alone)
    \/ \E group \in Groups : CommitIn(group)
    \/ Restart \/ Lead \/ Recover \/ MeetLater

GroupsSpec == Init /\ [][GroupsNext]_vars

NoForkIsMissed == ForksNeverMerge /\ (result = "witness forgets" => ~hasForked)

\* A mistake that replaces IsRecorded in a bug model.
IsFirst(group) == group = 1
=============================================================================
