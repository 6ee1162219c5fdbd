---- MODULE Fill ----
EXTENDS Counter
Constants == Limit = 10 /\ Amount = {1, 3}
NotFull == count < Limit
====
