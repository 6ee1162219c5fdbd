-------------------------- MODULE MCPullLogReconfig --------------------------
(***************************************************************************)
(* The bounds for models of PullLogReconfig, and broken operators for its  *)
(* bug models.                                                             *)
(***************************************************************************)
EXTENDS PullLogReconfig

CONSTANTS s1, s2, s3, s4    \* the members of the models, by name

\* Values for Electable.
OneThenOther == <<{s1}, {s2}>>
OneThenBoth == <<{s1}, {s1, s2}>>
OneThenThird == <<{s1}, {s1, s3}>>
ThreeTerms == <<{s1}, {s2}, {s1, s3}>>
FirstTwice == <<{s1}, {s1}, {s2}>>
EachAgain == <<{s1}, {s2}, {s1}, {s2}>>
SecondTwice == <<{s1}, {s2}, {s2}>>
Anybody == [t \in 1 .. 20 |-> Server]

\* Members are only added, and only the first term has writes.
MembersCome ==
    /\ \A i \in Server : Cardinality(config[i].members) = config[i].version
    /\ \A i \in Server : \A n \in DOMAIN log[i] : log[i][n] = 1

\* The primaries of the first two terms write an entry each, and those after them none.
TwoEntries == \A i \in Server : \A n \in DOMAIN log[i] : log[i][n] <= 2 /\ (n > 1 => log[i][n] # log[i][n - 1])

\* An action constraint that keeps a random walk from spending its terms on elections. The newest primary commits before it steps down or
\* is replaced. In every third term, it only has to write.
MakesProgress ==
    LET newest == {i \in Server : state[i] = "Primary" /\ \A j \in Server : currentTerm[j] <= currentTerm[i]}
    IN  \A i \in newest : elections' # elections \/ state'[i] # "Primary" =>
            \/ \E c \in committed : c.term = currentTerm[i]
            \/ currentTerm[i] % 3 = 0 /\ LastTerm(i) = currentTerm[i]

\* The primary may leave, as in PullRaftReconfig.tla. Replaces Stays.
MayLeave(i, members) == members # {}

\* The first primary writes two entries and the second writes one, so the shorter log is newer.
\* After that, members only vote.
ShorterIsNewer ==
    /\ \A i \in Server : currentTerm[i] > 1 => log[s1] = <<1, 1>>
    /\ \A i \in Server : log[i] # <<>> => log[i] \in {<<1>>, <<1, 1>>, <<2>>}

\* Equals Overlap, but is affordable with many members: some majority of the new members misses Q
\* exactly if those outside Q are a majority. Replaces Overlap in wide models.
LeavesNoMajority(old, new) == \A Q \in SUBSET old : ~ (IsMajority(Q, old) /\ IsMajority(new \ Q, new))

-----------------------------------------------------------------------------

\* A change may replace any members. Replaces Overlap.
AnyMembers(old, new) == TRUE

\* Drops a condition. Replaces ConfigIsHeld, TermIsHeld or LogIsHeld.
NotAskedFor(i) == TRUE

\* A member appends another member's next entry without comparing logs. Replaces Pull.
PullsAnything(i, j) ==
    /\ state[i] = "Secondary"
    /\ Len(log[j]) > Len(log[i])
    /\ log' = [log EXCEPT ![i] = Append(@, log[j][Len(@) + 1])]
    /\ UNCHANGED <<currentTerm, state, config, elections, committed>>

\* A primary pulls, too. Replaces Pull.
AnybodyPulls(i, j) ==
    /\ Len(log[j]) > Len(log[i])
    /\ log[i] # <<>> => Holds(j, i, Len(log[i]))
    /\ log' = [log EXCEPT ![i] = Append(@, log[j][Len(@) + 1])]
    /\ UNCHANGED <<currentTerm, state, config, elections, committed>>

\* A primary takes a newer configuration, too. Replaces TakeConfig.
AnybodyTakesConfig(i, j) ==
    /\ NewerConfig(config[j], config[i])
    /\ config' = [config EXCEPT ![i] = config[j]]
    /\ UNCHANGED <<currentTerm, state, log, elections, committed>>

\* A configuration has a version and no term. Replaces Config.
ConfigWithoutTerm(members, version, term) == [members |-> members, version |-> version, term |-> 0]

\* A member votes for a candidate with an older configuration. Replaces MayVote.
ConfigsAreNotCompared(j, i, t) == currentTerm[j] < t /\ ~ NewerLog(j, i)

\* The version grows with the term, and not with the changes. Replaces Config.
VersionIsTerm(members, version, term) == [members |-> members, version |-> term + 1, term |-> term]
=============================================================================
