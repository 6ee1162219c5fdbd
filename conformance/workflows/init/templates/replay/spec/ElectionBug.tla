----------------------------- MODULE ElectionBug -----------------------------
EXTENDS Election

\* A server that can change its vote.  Election_twice_bug.cfg puts it in the place of Vote.
VoteAgain(s, c) ==
    /\ votedFor' = [votedFor EXCEPT ![s] = c]
    /\ UNCHANGED leaders
=============================================================================
