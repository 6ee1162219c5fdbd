--------------------------- MODULE MCRaftRollbackBug ---------------------------
(***************************************************************************)
(* Each operator here drops one rule of RaftRollback.  A model in bugs/    *)
(* uses it in place of the original, and then violates a property.         *)
(***************************************************************************)
EXTENDS MCRaftRollback

\* Replaces HasChecked, IsNeeded, IsFreshTerm or HasCaughtUp.
Always(i) == TRUE

\* Replaces IsNeeded.
Never(i) == FALSE

\* Replaces HasChecked or HasSurveyed.
HasHeardQuorum(i) == IsQuorum(Heard(i) \cup {i}, Server)

\* Replaces MayFollow.
FollowsAnyTerm(i) == TakesPart(i)
=============================================================================
