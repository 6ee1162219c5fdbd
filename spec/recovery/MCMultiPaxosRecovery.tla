------------------------ MODULE MCMultiPaxosRecovery ------------------------
(***************************************************************************)
(* The initial states of the models of MultiPaxosRecovery.                 *)
(***************************************************************************)
EXTENDS MultiPaxosRecovery, MCOldFolders

ThirdIsNext == <<s1, s3, s2>>
AnyInput == [i \in Replica |-> Value]

\* s1 leads at ballot 1, and has committed one entry that only `holders` have. The promise of s3 may
\* arrive again. The replicas in `later`, if any, have since elected s3 at ballot 2.
Committed(holders, later) ==
    LET v == CHOOSE x \in Value : TRUE
    IN  /\ maxBal = [i \in Replica |-> IF i \in later THEN 2 ELSE 1]
        /\ votes = [i \in Replica |-> IF i \in holders THEN <<Vote(1, v)>> ELSE <<>>]
        /\ commit = [i \in Replica |-> IF i \in later \cup {s1} THEN 1 ELSE 0]
        /\ phase = [i \in Replica |-> IF i = Owner(maxBal[i]) THEN "lead" ELSE "idle"]
        /\ promised = [i \in Replica |-> {}]
        /\ best = [i \in Replica |-> <<>>]
        /\ acks = [i \in Replica |-> <<>>]
        /\ reading = [i \in Replica |-> NoReading]
        /\ msgs = {Msg1b(s3, 1, 1, <<>>)}
        /\ cast = UNION {Votes(i, 1, <<v>>) : i \in holders}
        /\ committed = <<v>>
        /\ asked = [r \in Read |-> -1]
        /\ FoldersInit(NoData)

AllHaveIt == Committed(Everyone, {}) /\ [][RecoveryNext]_<<vars, folderVars>>
ThirdLacksIt == Committed({s1, s2}, {}) /\ [][RecoveryNext]_<<vars, folderVars>>
FirstIsDeposed == Committed(Everyone, {s2, s3}) /\ [][RecoveryNext]_<<vars, folderVars>>

MessagesBound == IsBounded(msgs)
=============================================================================
