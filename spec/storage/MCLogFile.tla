------------------------------ MODULE MCLogFile ------------------------------
(***************************************************************************)
(* Definitions for bounded models of LogFile, which a .cfg file cannot     *)
(* express.                                                                *)
(***************************************************************************)
EXTENDS LogFile

CONSTANT
    \* @type: Int;
    MaxRecords  \* how many records the file has room for

Blocks == 1 .. MaxRecords

\* For the deep models, which start with nine durable records.
AfterNinth == 10 .. MaxRecords

\* Faults are rare, so that walks get deep. They hit a batch of records, a repair or a full log, and only a full log rots.
FewFaults ==
    /\ Serves /\ ~ Serves' => Cardinality(dirty) > 1 \/ synced = Last
    /\ status = "refused" => status' = status
    /\ rotten' => Len(wrote) = Last
=============================================================================
