------------------------------- MODULE MCKeys -------------------------------
(***************************************************************************)
(* A bound for Keys, and mistakes for its bug models.                      *)
(***************************************************************************)
EXTENDS Keys

OnlyFirstExpires == keys.b.due \in {0, Never}

\* Replaces Now.
LeadersTime(t) == t

\* Replaces IsEarly.
NeverEarly(names, t) == FALSE

\* Replaces CopyIsEarly.
CopyIsNeverEarly == FALSE

\* Replaces Seen.
SeenAtLastCommand == At(call.copy, call.known)

\* Replaces Matches.
MatchesStored(seen, t) == seen = keys
=============================================================================
