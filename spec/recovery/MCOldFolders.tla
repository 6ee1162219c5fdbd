---------------------------- MODULE MCOldFolders ----------------------------
(***************************************************************************)
(* The bounds and the mistakes that the models of all protocols share.     *)
(***************************************************************************)
EXTENDS OldFolders

CONSTANTS s1, s2, s3, MaxMessages

Three == <<s1, s2, s3>>

\* The servers that may run for election in each term.
Rivals == <<{s1, s3}>>
ThenThird == <<{s1}, {s3}>>
ThenAnyone == <<{s1}, Everyone>>
ThenFirstAgain == <<{s1}, {s3}, {s1}>>
AnyoneAlways == [t \in 1 .. 8 |-> Everyone]

IsBounded(net) == Cardinality(net \cup blocked) <= MaxMessages

\* An action constraint: all directories are replaced before anything else happens.
RestoresComeFirst == restores < MaxRestores => restores' > restores \/ blocked' # blocked

-----------------------------------------------------------------------------
\* The models named "changes" follow no scenario. These operators keep them small.

\* Losing all messages makes room for new ones, so MaxMessages does not limit a behaviour's length.
LoseAll(net) == net' = {} /\ blocked' = {} /\ UNCHANGED <<recoveryVars, operatorVars>>

\* While messages are in flight, the only new messages are replies, and the operator waits. So does
\* the first leader, whose log and commit index are `progress`.
OneExchangeAtATime(net, progress, IsReply(_)) ==
    net \cup blocked # {} =>
        /\ UNCHANGED operatorVars
        /\ restores = 0 => progress' = progress
        /\ \A m \in net' \ (net \cup blocked) : IsReply(m)

\* The servers that i waits for, or whose answers are out of date.
Due(i, views) ==
    Silent(SurveyOf(i, views)) \cup ServersOf({a \in surveyed[i] : a # AnswerOf(StandingOf(a.server, views), {a})})

\* A restored server finds its witness and gets the due answers before anything else happens.
AnswersComeFirst(views) ==
    \/ blocked' # blocked \/ restores' > restores
    \/ IF \E i \in Everyone : mode[i] = "checking"
       THEN mode' # mode
       ELSE (\E i \in Everyone : mode[i] = "old" /\ Due(i, views) # {}) => surveyed' # surveyed

-----------------------------------------------------------------------------
\* Each bug model replaces one rule with one of these operators.

Always(x) == TRUE
AlwaysFor(x, y) == TRUE
Never(x) == FALSE
Nobody(x) == {}
NobodyFor(x, y) == {}

\* Replaces HasChecked.
QuorumHasChecked(i, views) == 2 * Cardinality(unaware[i]) < Cardinality(Everyone)

\* Replaces HasSurveyed.
QuorumHasAnswered(s) == 2 * Cardinality(Silent(s)) < Cardinality(Everyone)
=============================================================================
