------------------------------ MODULE MCPullLog ------------------------------
(***************************************************************************)
(* Definitions for bounded models of PullLog, which a .cfg file cannot     *)
(* express.                                                                *)
(***************************************************************************)
EXTENDS PullLog, TLC

CONSTANTS s1, s2, s3    \* the members of the models, by name
CONSTANT MaxLength      \* the maximum length of a log

\* Logs stay within the bound.
LengthBound == \A i \in Server : Len(log[i]) <= MaxLength

\* To keep the model small, s1 runs for election in odd terms, and s2 in even terms.
InTurn == \A s \in standing : s.candidate = IF s.term % 2 = 1 THEN s1 ELSE s2

\* s3 never learns a commit point, which does not affect the logs.
ThirdLearnsNothing == commitPoint[s3].index = 0

\* Only s3 reports its position.
ThirdReports == \A r \in reported : r.member = s3

\* Replaces Acknowledged. Members then learn no commit that an old primary makes after a later one.
NeverAcknowledged(t, n) == FALSE
=============================================================================
