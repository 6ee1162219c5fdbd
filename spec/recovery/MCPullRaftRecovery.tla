------------------------- MODULE MCPullRaftRecovery -------------------------
(***************************************************************************)
(* The initial states of the models of PullRaftRecovery.                   *)
(***************************************************************************)
EXTENDS PullRaftRecovery, MCOldFolders

FromAnyone == [i \in Server |-> Server]
SecondFromAnyone == [i \in Server |-> IF i = s2 THEN Server ELSE {}]
FromNobody == [i \in Server |-> {}]

\* s1 is primary in term 1, and has committed one entry that only `holders` have. The members in
\* `later`, if any, have since elected s3 in term 2.
CommittedState(holders, later) ==
    LET entry == Entry(1, Nil)
    IN  /\ currentTerm = [i \in Server |-> IF i \in later THEN 2 ELSE 1]
        /\ votedFor = [i \in Server |-> IF i \in later THEN s3 ELSE s1]
        /\ log = [i \in Server |-> IF i \in holders THEN <<entry>> ELSE <<>>]
        /\ rollbackId = [i \in Server |-> 0]
        /\ state = [i \in Server |-> IF i = votedFor[i] THEN "Primary" ELSE "Secondary"]
        /\ votesGranted = [i \in Server |-> {}]
        /\ syncSource = [i \in Server |-> Nil]
        /\ cursor = [i \in Server |-> -1]
        /\ commitPoint = [i \in Server |-> IF i = s1 THEN Position(1, 1) ELSE NoPosition]
        /\ lastPosition = [i \in Server |-> [j \in Server |->
                              IF i = s1 /\ j # s1 THEN LastPosition(j) ELSE NoPosition]]
        /\ reading = [i \in Server |-> NoReading]
        /\ msgs = {}
        /\ elections = {[term |-> currentTerm[i], primary |-> votedFor[i]] : i \in Server}
        /\ written = [t \in DOMAIN Electable |-> IF t = 1 THEN <<entry>> ELSE <<>>]
        /\ committed = <<[entry |-> entry, term |-> 1]>>
        /\ asked = [r \in Read |-> -1]

Committed(holders, later) == CommittedState(holders, later) /\ FoldersInit(NoData)

AllHaveIt == Committed(Everyone, {}) /\ [][RecoveryNext]_<<vars, folderVars>>
ThirdLacksIt == Committed({s1, s2}, {}) /\ [][RecoveryNext]_<<vars, folderVars>>
FirstIsDeposed == Committed(Everyone, {s2, s3}) /\ [][RecoveryNext]_<<vars, folderVars>>

MessagesBound == IsBounded(msgs)
ThirdIsCutOff == \A m \in msgs : s3 \notin {m.to, HeaderOf(m).from}

\* Directories are replaced only when s1 leads and s3 is a candidate, and only votes are sent.
ElectionComesFirst ==
    /\ restores > 0 => elections # {} /\ votedFor[s3] = s3
    /\ restores = 1 => \A i \in Server : mode[i] # "old" /\ Cardinality(unaware[i]) # 1
    /\ \A m \in msgs : HeaderOf(m).election # Absent
=============================================================================
