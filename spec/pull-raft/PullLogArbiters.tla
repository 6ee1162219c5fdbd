--------------------------- MODULE PullLogArbiters ---------------------------
(***************************************************************************)
(* Members that vote and hold no data, and members that may not stand: in  *)
(* MongoDB's configurations, arbiters, and members with priority 0.        *)
(*                                                                         *)
(* An arbiter makes a majority without holding any entry.  So MongoDB      *)
(* commits what a majority of the members holds, or what all hold that     *)
(* have data, where those are fewer.  With a primary, an arbiter, and a    *)
(* secondary without a vote, that is the primary alone.                    *)
(*                                                                         *)
(* Then majorities that overlap are not enough.  Once the secondary votes, *)
(* the arbiter could elect it without what was committed.  So it gets a    *)
(* vote first, and may stand only after the next change: MongoDB's manual, *)
(* "Modify PSA Replica Set Safely".  And where less than a majority        *)
(* commits, the two quorum conditions of the paper must hold for that,     *)
(* too, and not only for a change.                                         *)
(*                                                                         *)
(* Hidden and delayed members have priority 0.  Who reads from a member,   *)
(* and how late it pulls, makes no other difference here.                  *)
(*                                                                         *)
(* A primary may also step down before anybody else has all of its log:    *)
(* it hears from no majority, or an operator forces it.                    *)
(***************************************************************************)
EXTENDS PullLogReconfig

CONSTANT
    \* @type: Set(NAME);
    Arbiter        \* the members that vote and hold no data

VARIABLE
    \* @type: NAME -> Set(NAME);
    candidates     \* candidates[i]: the members that may run for election in i's configuration

arbiterVars == <<vars, candidates>>

ASSUME ArbitersAssumption == Arbiter \subseteq Server /\ ~ InitMembers \subseteq Arbiter

ArbitersInit == Init /\ candidates = [i \in Server |-> InitMembers \ Arbiter]

-----------------------------------------------------------------------------

\* Q elects member i, which must be allowed to run.
Elect(i, Q) ==
    /\ i \in candidates[i]
    /\ BecomePrimary(i, Q)
    /\ UNCHANGED candidates

\* Primary i steps down, in its own term.
StepDown(i) ==
    /\ state[i] = "Primary"
    /\ state' = [state EXCEPT ![i] = "Secondary"]
    /\ UNCHANGED <<currentTerm, log, config, elections, committed, candidates>>

\* Member i gets the next entry of j, unless it is an arbiter.
PullData(i, j) ==
    /\ i \notin Arbiter
    /\ Pull(i, j)
    /\ UNCHANGED candidates

\* Members that hold an entry: arbiters never do.
Holders(i, n) == {j \in config[i].members : currentTerm[j] = currentTerm[i] /\ Holds(j, i, n)}

\* Both quorum conditions: nobody can be elected any more by an older configuration, or was in a newer term.
MayFewCommit(i) == ConfigIsHeld(i) /\ TermIsHeld(i)

\* A majority holds i's log up to index n, or all members that have data.
IsHeldByData(i, n) ==
    \/ IsMajority(Holders(i, n), config[i].members)
    \/ config[i].members \ Arbiter \subseteq Holders(i, n) /\ MayFewCommit(i)

\* Primary i commits its log up to index n, the last of which is of its term.
CommitData(i, n) ==
    /\ state[i] = "Primary"
    /\ n <= Len(log[i])
    /\ log[i][n] = currentTerm[i]
    /\ IsHeldByData(i, n)
    /\ committed' = committed \cup {[term |-> currentTerm[i], index |-> k, entry |-> log[i][k]] : k \in 1 .. n}
    /\ UNCHANGED <<currentTerm, state, log, config, elections, candidates>>

\* Member i hears of j's configuration, which is newer.
TakeCandidates(i, j) ==
    /\ TakeConfig(i, j)
    /\ candidates' = [candidates EXCEPT ![i] = candidates[j]]

\* The log condition.
DataIsHeld(i) ==
    /\ committed # {} => \E c \in committed : c.term = currentTerm[i]
    /\ \A c \in committed : c.term = currentTerm[i] => IsHeldByData(i, c.index)

\* Only members of the old configuration may be candidates in the new configuration.
MayStandNext(i, standing) == standing \subseteq config[i].members

\* Primary i changes the members or the candidates. It remains both a member and a candidate.
ChangeMembers(i, members, standing) ==
    /\ state[i] = "Primary"
    /\ config[i].version < MaxVersion
    /\ i \in standing
    /\ standing \subseteq members \ Arbiter
    /\ <<members, standing>> # <<config[i].members, candidates[i]>>
    /\ Overlap(config[i].members, members)
    /\ MayStandNext(i, standing)
    /\ ConfigIsHeld(i)
    /\ TermIsHeld(i)
    /\ DataIsHeld(i)
    /\ config' = [config EXCEPT ![i] = Config(members, @.version + 1, currentTerm[i])]
    /\ candidates' = [candidates EXCEPT ![i] = standing]
    /\ UNCHANGED <<currentTerm, state, log, elections, committed>>

-----------------------------------------------------------------------------

\* All other steps are the same, with arbiters or without.
AsBefore ==
    /\ \/ \E i, j \in Server : UpdateTerm(i, j)
       \/ \E i \in Server : Write(i)
       \/ \E i, j \in Server : Rollback(i, j)
    /\ UNCHANGED candidates

ArbitersNext ==
    \/ \E i \in Server, Q \in SUBSET Server : Elect(i, Q)
    \/ \E i \in Server : StepDown(i)
    \/ \E i, j \in Server : PullData(i, j)
    \/ \E i \in Server, n \in 1 .. MaxIndex : CommitData(i, n)
    \/ \E i, j \in Server : TakeCandidates(i, j)
    \/ \E i \in Server, members, standing \in SUBSET Server : ChangeMembers(i, members, standing)
    \/ AsBefore

ArbitersSpec == ArbitersInit /\ [][ArbitersNext]_arbiterVars

-----------------------------------------------------------------------------

\* The types of all variables.
ArbitersTypeOK ==
    /\ TypeOK
    /\ \A i \in Server : candidates[i] \subseteq config[i].members \ Arbiter /\ candidates[i] # {}

\* An arbiter holds nothing, and never leads.
ArbitersHoldNothing == \A i \in Arbiter : log[i] = <<>> /\ state[i] = "Secondary"
=============================================================================
