---------------------------- MODULE RecoveryRules ---------------------------
(***************************************************************************)
(* What a server may do while its data directory is an old copy. The rules *)
(* are the same for all protocols, and a ballot counts as a term.          *)
(*                                                                         *)
(* The code that servers call is in                                        *)
(* src/node/server/recovery/recovery.ts and src/replica/limits.ts.         *)
(***************************************************************************)
EXTENDS Integers, FiniteSets, Sequences

CONSTANT Names  \* all servers, as a sequence in the order of their names

ItemsOf(list) == {list[n] : n \in DOMAIN list}
Everyone == ItemsOf(Names)
Largest(S) == CHOOSE x \in S : \A y \in S : x >= y

\* Stands for a term, an index or a size that is not given.
Absent == -1
NoConfigId == <<Absent, Absent>>

(* A standing describes one server:
     server       its name
     isOld        it knows that its folder is old, and has not caught up
     term, rank   its term, and a pair of numbers that grows with its log
     firstRank    the rank with which it started, because that cannot change unnoticed
     voters       a sequence with its set of voters, or with two sets during a change
     learners     the set of its learners
     configId     a pair that orders the lists of voters, or NoConfigId if the log contains the voters
     electorates  a sequence of the sets in which it counts votes
     promised     in MultiPaxos, the servers whose promises it holds as a candidate in this term
     last         its last index if it leads and has all committed entries, or Absent

   A survey is the knowledge of a recovering server:
     own, commit   its standing and its commit index
     floor         its term at its start, or the floor of an earlier recovery if that is higher
     answers       the latest answer of each server that has answered
     witness       the server that found the folder to be old
     gone          the servers that the operator has declared gone
     perSlot       a candidate learns each slot from the promises, as in MultiPaxos
     acceptQuorum  the size of MultiPaxos's accept quorum, or Absent for a majority *)

\* An answer is a standing with the term of the first answer. The set `before` contains the previous
\* answer, if any. A leader's first `last` stays, so that a follower can reach it under load.
AnswerOf(standing, before) ==
    LET kept == {a.last : a \in {b \in before : b.term = standing.term}} \ {Absent}
        firstTerm == IF before = {} THEN standing.term ELSE (CHOOSE a \in before : TRUE).firstTerm
    IN  [field \in DOMAIN standing \cup {"firstTerm"} |->
            CASE field = "firstTerm" -> firstTerm
              [] field = "last" /\ kept # {} -> Largest(kept)
              [] OTHER -> standing[field]]

ServersOf(standings) == {a.server : a \in standings}
IsAbove(a, b) == a[1] > b[1] \/ (a[1] = b[1] /\ a[2] > b[2])
ComesBefore(i, j) == \E m, n \in DOMAIN Names : m < n /\ Names[m] = i /\ Names[n] = j

UsesConfigIds(s) == s.own.configId # NoConfigId
HasConfigOf(a, b) == ~IsAbove(b.configId, a.configId)

-----------------------------------------------------------------------------
\* Whose votes are needed

VotesToWin(s, set) ==
    IF s.acceptQuorum = Absent THEN Cardinality(set) \div 2 + 1 ELSE Cardinality(set) + 1 - s.acceptQuorum

Outranks(a, b) ==
    \/ IsAbove(a.firstRank, b.firstRank)
    \/ a.firstRank = b.firstRank /\ ComesBefore(a.server, b.server)

\* The intact servers and the better copies.
Preferred(s) == {a \in s.answers : ~a.isOld \/ Outranks(a, s.own)}

\* The server votes only if the preferred servers are too few. The servers that may vote are then
\* exactly one quorum, so a candidate needs the vote of every intact server in the set.
IsNeededIn(s, set) == s.own.server \in set /\ Cardinality(ServersOf(Preferred(s)) \cap set) < VotesToWin(s, set)
SetsInNeed(s, candidate) == {set \in ItemsOf(candidate.electorates) : IsNeededIn(s, set)}
IsNeededBy(s, candidate) == SetsInNeed(s, candidate) # {}

-----------------------------------------------------------------------------
\* Whom to wait for

\* The server's own list of voters may be out of date, so it uses the newest list. Of two equally new
\* lists, another server's comes first, and then the last name.
NewestStanding(s) ==
    LET Key(a) == IF UsesConfigIds(s) THEN a.configId ELSE a.rank
        Beats(a, b) == IsAbove(Key(a), Key(b)) \/ (Key(a) = Key(b) /\ ComesBefore(b.server, a.server))
    IN  IF \A a \in s.answers : IsAbove(Key(s.own), Key(a))
        THEN s.own
        ELSE CHOOSE a \in s.answers : \A b \in s.answers : ~Beats(b, a)

NewestVoters(s) == LET newest == NewestStanding(s) IN UNION ItemsOf(newest.voters \o newest.electorates)

\* If the preferred voters are no quorum, they may all have missed the promotion of a learner.
PossibleVoters(s) == IF IsNeededBy(s, NewestStanding(s)) THEN NewestStanding(s).learners ELSE {}

\* The only voter has no other voter to ask, but its witness may know of later voters.
Silent(s) ==
    LET toAsk == IF NewestVoters(s) \subseteq {s.own.server} THEN {s.witness} ELSE NewestVoters(s)
    IN  (toAsk \cup PossibleVoters(s)) \ (ServersOf(s.answers) \cup {s.own.server})

\* Any voter may be a candidate that holds a forgotten vote, so this wait has no timeout.
HasSurveyed(s) == Silent(s) \subseteq s.gone

\* The highest term in which the server may have voted.
FloorOf(s) ==
    Largest({s.floor} \cup {a.firstTerm : a \in {b \in s.answers : b.server \in NewestVoters(s)}})

-----------------------------------------------------------------------------
\* Elections

NeedsEveryVote(s, set) == VotesToWin(s, set) = Cardinality(set)

\* A server that has seen its removal take effect does not run for election, so a candidate may have
\* to learn that from its promise. An outdated set that needs every vote leaves nobody out.
LearnsFromRemoved(s, candidate) ==
    LET removed == NewestStanding(s)
        outdated == ItemsOf(candidate.electorates) \ ItemsOf(removed.electorates)
    IN  /\ s.perSlot /\ ~removed.isOld /\ removed.server # s.own.server
        /\ removed.server \notin UNION ItemsOf(removed.electorates)
        /\ outdated # {}
        /\ \A set \in outdated : removed.server \in set /\ NeedsEveryVote(s, set)

\* A quorum of an outdated list of voters may leave out the intact servers.
KnowsVoters(s, candidate) ==
    \/ candidate.voters = NewestStanding(s).voters
    \/ LearnsFromRemoved(s, candidate)
    \/ IF UsesConfigIds(s)
       THEN HasConfigOf(candidate, NewestStanding(s))
       ELSE ~IsAbove(NewestStanding(s).rank, candidate.rank)

\* The intact voters without which the candidate could win, although it may lack their entries.
\* During a change, a vote that one set needs also counts in the other set, in place of theirs.
Bypassed(s, candidate) ==
    LET optional == NewestVoters(s) \ UNION SetsInNeed(s, candidate)
        HasEntriesOf(a) == IF s.perSlot THEN a.server \in candidate.promised ELSE ~IsAbove(a.rank, candidate.rank)
    IN  ServersOf({a \in s.answers \ {candidate} : ~a.isOld /\ a.server \in optional /\ ~HasEntriesOf(a)})

\* A candidate of MultiPaxos can still obtain the entries during its election. See Expected.
Candidates(s) == {a \in s.answers : KnowsVoters(s, a) /\ IsNeededBy(s, a) /\ (s.perSlot \/ Bypassed(s, a) = {})}

\* The election messages of MultiPaxos that the server handles now. It promises a ballot only after
\* the candidate has reported that this ballot bypasses nobody. As a candidate, it handles the
\* promises of the bypassed voters first. A leadership transfer counts as a grant for the next term.
\* A candidate
\* expects none, because the promises for its next ballot could then overtake the bypassed voters'.
Expected(s) ==
    {[from |-> a.server, election |-> a.term, isGrant |-> FALSE] : a \in {b \in s.answers : Bypassed(s, b) = {}}}
    \cup {[from |-> j, election |-> term, isGrant |-> TRUE] :
            j \in IF Bypassed(s, s.own) = {} THEN ServersOf(s.answers) ELSE Bypassed(s, s.own),
            term \in IF s.own.promised = {} THEN {s.own.term, s.own.term + 1} ELSE {s.own.term}}

\* A server that is a quorum by itself has no promises to put off. A removed server has no vote of
\* its own, and may be the only one that knows the new voters.
MayWin(s) ==
    /\ KnowsVoters(s, s.own)
    /\ Bypassed(s, s.own) = {} \/ (s.perSlot /\ \A set \in SetsInNeed(s, s.own) : VotesToWin(s, set) > 1)
    /\ IsNeededBy(s, s.own) \/ s.own.server \notin UNION ItemsOf(s.own.electorates)

\* A replica of MultiPaxos ignores leaders below its own ballot. An election that it cannot win
\* tells them about that ballot.
MustRevealTerm(s) ==
    /\ \A a \in Preferred(s) : a.server \in NewestVoters(s) => a.term < s.own.term
    /\ \A set \in ItemsOf(s.own.voters) : s.own.server \in set => VotesToWin(s, set) > 1

LimitsOf(s) ==
    [takesPart |-> HasSurveyed(s),
     floor |-> FloorOf(s),
     candidates |-> ServersOf(Candidates(s)),
     isOrdered |-> s.perSlot,
     expected |-> IF s.perSlot THEN Expected(s) ELSE {},
     mayWin |-> MayWin(s),
     mayCampaign |-> MayWin(s) \/ MustRevealTerm(s)]

\* A configuration outside the log may arrive after the entries.
HasVotersOf(s, leader) == UsesConfigIds(s) => HasConfigOf(s.own, leader)

\* The server has committed the whole log of a leader that is as new as any that it had followed.
HasCaughtUp(s) ==
    LET HasLogOf(leader) == leader.term >= FloorOf(s) /\ leader.last \in 0 .. s.commit
    IN  /\ s.own.term >= FloorOf(s)
        /\ HasLogOf(s.own) \/ \E a \in s.answers : HasLogOf(a) /\ HasVotersOf(s, a)

-----------------------------------------------------------------------------
(* The server enforces its limits by dropping or delaying messages. It looks only at the header:
     from, term  the sender, and the message's term
     election    the term for which the message requests or grants a vote, or Absent
     isGrant     the message grants a vote *)

\* The server must not help a leader that it had already voted out.
MayFollow(limits, term) == term >= limits.floor

\* The server must not vote twice in one term, even after its recovery.
IsFreshTerm(limits, term) == term > limits.floor

\* The protocol itself rejects a vote or a request from a term before ownTerm.
Admits(limits, ownTerm, header) ==
    /\ limits.takesPart
    /\ CASE header.term = Absent -> TRUE
         [] header.term # Absent /\ header.election = Absent ->
                MayFollow(limits, Largest({ownTerm, header.term}))
         [] OTHER ->
                \/ header.term < ownTerm
                \/ /\ IF header.isGrant THEN limits.mayWin ELSE header.from \in limits.candidates
                   /\ IsFreshTerm(limits, header.election)
                   /\ limits.isOrdered =>
                        [from |-> header.from, election |-> header.election, isGrant |-> header.isGrant] \in limits.expected
=============================================================================
