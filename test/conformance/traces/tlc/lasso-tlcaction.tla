---- MODULE lasso_tlcaction ----
EXTENDS Loop

_length == 4

_next(_idx) ==
\/ 1 = _idx /\ Up
\/ 2 = _idx /\ Up
\/ 3 = _idx /\ Up
\/ 4 = _idx /\ Back(a)

_actionConstraint ==
_next(LET T == INSTANCE TLC IN T!TLCGet("level"))

====