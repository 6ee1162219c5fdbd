-------------------------- MODULE MCPullLogReconfig --------------------------
(***************************************************************************)
(* What a bounded model of PullLogReconfig needs, and the mistakes that    *)
(* people make when members change.  Each mistake stands in for an         *)
(* operator in a PullLogReconfig_*_bug.cfg model, which must then be       *)
(* violated.                                                               *)
(***************************************************************************)
EXTENDS PullLogReconfig

CONSTANTS s1, s2, s3, s4    \* the members of the models, by name

\* Who may stand in which term.
OneThenOther == <<{s1}, {s2}>>
OneThenBoth == <<{s1}, {s1, s2}>>
OneThenThird == <<{s1}, {s1, s3}>>
ThreeTerms == <<{s1}, {s2}, {s1, s3}>>
FirstTwice == <<{s1}, {s1}, {s2}>>
EachAgain == <<{s1}, {s2}, {s1}, {s2}>>
SecondTwice == <<{s1}, {s2}, {s2}>>
Anybody == [t \in 1 .. 20 |-> Server]

\* Members come, and do not leave; after the first term nobody writes.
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

\* The primary may leave, as in PullRaftReconfig.tla: in place of Stays.
MayLeave(i, members) == members # {}

\* The first primary writes two entries, and the second one writes one, which ends the shorter log, and the newer one. After that nobody does anything but vote.
ShorterIsNewer ==
    /\ \A i \in Server : currentTerm[i] > 1 => log[s1] = <<1, 1>>
    /\ \A i \in Server : log[i] # <<>> => log[i] \in {<<1>>, <<1, 1>>, <<2>>}

-----------------------------------------------------------------------------

\* Any members may follow any others: in place of Overlap.
AnyMembers(old, new) == TRUE

\* A condition is not asked for: in place of ConfigIsHeld, TermIsHeld or LogIsHeld.
NotAskedFor(i) == TRUE

\* A member takes the next entry of anybody, whatever it has before that: in place of Pull.
PullsAnything(i, j) ==
    /\ state[i] = "Secondary"
    /\ Len(log[j]) > Len(log[i])
    /\ log' = [log EXCEPT ![i] = Append(@, log[j][Len(@) + 1])]
    /\ UNCHANGED <<currentTerm, state, config, elections, committed>>

\* A primary pulls, too: in place of Pull.
AnybodyPulls(i, j) ==
    /\ Len(log[j]) > Len(log[i])
    /\ log[i] # <<>> => Holds(j, i, Len(log[i]))
    /\ log' = [log EXCEPT ![i] = Append(@, log[j][Len(@) + 1])]
    /\ UNCHANGED <<currentTerm, state, config, elections, committed>>

\* A primary takes a newer configuration, too: in place of TakeConfig.
AnybodyTakesConfig(i, j) ==
    /\ NewerConfig(config[j], config[i])
    /\ config' = [config EXCEPT ![i] = config[j]]
    /\ UNCHANGED <<currentTerm, state, log, elections, committed>>

\* A configuration has a version and no term: in place of Config.
ConfigWithoutTerm(members, version, term) == [members |-> members, version |-> version, term |-> 0]

\* A member votes for one whose configuration is older: in place of MayVote.
ConfigsAreNotCompared(j, i, t) == currentTerm[j] < t /\ ~ NewerLog(j, i)

\* The version grows with the term, and not with the changes: in place of Config.
VersionIsTerm(members, version, term) == [members |-> members, version |-> term + 1, term |-> term]
=============================================================================
