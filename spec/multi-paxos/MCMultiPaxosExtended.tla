------------------------- MODULE MCMultiPaxosExtended -------------------------
(***************************************************************************)
(* Bounds for MultiPaxosExtended, and a network that really loses          *)
(* messages.  In a network that only grows, sending a message again has no *)
(* effect, so a replica that resends the wrong messages would look right.  *)
(***************************************************************************)
EXTENDS MultiPaxosExtended, MCMultiPaxosMembers, NamedBallots

CONSTANTS
    r4, r5,              \* more replicas
    c1, c2, c3, c4, c5,  \* the commands that change the members
    MaxInbox,            \* a replica may lose its messages once it has more than this many
    MaxMessages          \* the bound on all messages in flight

\* All messages on their way to replica i are lost.
Lose(i) ==
    /\ Cardinality({m \in msgs : m.to = i}) + Cardinality({c \in copies : c.to = i}) > MaxInbox
    /\ msgs' = {m \in msgs : m.to # i}
    /\ copies' = {c \in copies : c.to # i}
    /\ UNCHANGED <<maxBal, votes, commit, leaderVars, historyVars, snapshot, current, heard, extraVars>>

LossyNext == ExtendedNext \/ \E i \in Replica : Lose(i)

LossySpec == ExtendedInit /\ [][LossyNext]_extendedVars

\* The voters that the commands name. c1 names the initial voters, so it also stands for a change of learners.
NoChange == <<>>
AmongThree == c1 :> {r1, r2} @@ c2 :> {r1, r2, r3} @@ c3 :> {r2, r3} @@ c4 :> {r1, r3} @@ c5 :> {r3}
AmongFive == c1 :> {r1, r2, r3} @@ c2 :> {r1, r2, r3, r4} @@ c3 :> {r1, r2, r3, r4, r5} @@ c4 :> {r3, r4, r5} @@ c5 :> {r3}
ToSecond == c1 :> {r1, r2} @@ c2 :> {r2}
ToFive == c1 :> {r1, r2, r3} @@ c3 :> {r1, r2, r3, r4, r5}

\* Every command except c5. A single voter would commit everything by itself, and a walk would learn little from that.
NeverAlone == [i \in Replica |-> Value \ {c5}]

\* Replaces Rounds. A duplicate of a follower's request starts another round, so there can be more rounds than reads.
AnyRound == Nat

\* Bounds the network, and the rounds of reads.
FewMessages ==
    /\ Cardinality({m \in msgs : m.to # Client}) + Cardinality(copies) <= MaxMessages
    /\ \A i \in Replica : reading[i].round <= Cardinality(Read)

\* For random walks. After a loss, a replica could answer every old message again. Those steps are compared with the code, but a
\* walk takes them only if the leader still needs the reply.
RepliesAreNeeded ==
    LET isNeeded(m) ==
            /\ phase[m.to] = "lead" /\ maxBal[m.to] = m.bal
            /\ IF m.type = "2b" THEN m.slot > commit[m.to] ELSE m.missing > 0 \/ m.from \notin current[m.to] \/ reading[m.to].batch # {}
    IN  UNCHANGED <<maxBal, votes, commit>> => \A m \in msgs' \ msgs : m.type \in {"2b", "HeartbeatReply"} => isNeeded(m)

\* For models that start deep. Their runs lose messages, and the search from there only adds messages, so FewMessages ends it.
NothingIsLost == msgs \subseteq msgs' /\ copies \subseteq copies'

-----------------------------------------------------------------------------
\* The ballots of servers, as in NamedBallots.tla

\* The sorted names of the replicas, and their character codes.
SortedReplicas == SelectSeq(<<r1, r2, r3, r4, r5>>, LAMBDA i : i \in Replica)
NameCodes(i) == <<114, 48 + CHOOSE k \in 1 .. 5 : <<r1, r2, r3, r4, r5>>[k] = i>>

\* These replace them if r2 is named Aa and r3 is named BB. The two names have the same hash.
SortedColliding == <<r2, r3, r1>>
CollidingCodes(i) == IF i = r2 THEN <<65, 97>> ELSE <<66, 66>>

PlaceOf(i) ==
    IF \E k \in DOMAIN Order : Order[k] = i
    THEN (CHOOSE k \in DOMAIN Order : Order[k] = i) - 1
    ELSE HashedPlace(Order, NameCodes(i))

\* Replaces Owner.
OwnerByName(b) == NamedOwner(Order, SortedReplicas, PlaceOf, b)

\* Replaces OwnBallots, with only the next ballot of i.
OwnBallotsByName(i) == {b \in {NextAtPlace(Order, PlaceOf(i), maxBal[i])} : b <= MaxBallot /\ OwnerByName(b) = i}

\* The second ballot begins only after a follower has learned a decision.
LearnedFirst == TopBallot > 1 => \E i \in Replica \ {r1} : commit[i] > 0

\* The first member starts only one low ballot. The others never promise, and accept only at that ballot.
FewBallots ==
    /\ maxBal[r1] \notin 2 .. FirstByName - 1
    /\ \A m \in msgs : m.type = "1b" \/ (m.type = "2b" /\ m.bal > 1) => m.from = r1

-----------------------------------------------------------------------------
\* Wide models, which have up to nine replicas with any names, and the changes c1, c2, ...

\* The elements of S whose names are the prefix and a number, in the order of their numbers.
Numbered(prefix, S) ==
    LET named(k) == {x \in S : ToString(x) = prefix \o ToString(k)}
    IN  [k \in {n \in 1 .. Cardinality(S) : named(n) # {}} |-> CHOOSE x \in named(k) : TRUE]

\* The elements of S in some order.
Listed(S) ==
    LET listed[rest \in SUBSET S] ==
            IF rest = {} THEN <<>> ELSE LET x == CHOOSE y \in rest : TRUE IN <<x>> \o listed[rest \ {x}]
    IN  listed[S]

\* The characters of names, in runs of consecutive codes. Each run is given with its first code.
Alphabets == {<<45, "-./0123456789:">>, <<65, "ABCDEFGHIJKLMNOPQRSTUVWXYZ">>, <<95, "_`abcdefghijklmnopqrstuvwxyz">>, <<339, "œ">>}
CodeOf(character) ==
    CHOOSE code \in 45 .. 339 :
        \E run \in Alphabets : LET k == code - run[1] + 1 IN k \in 1 .. Len(run[2]) /\ SubSeq(run[2], k, k) = character

\* The codes of each name. A name is a model value or a string, which ToString puts in quotes.
Spellings ==
    [i \in Replica |->
        LET text == ToString(i)
            name == IF SubSeq(text, 1, 1) = "\"" THEN i ELSE text
        IN  [k \in 1 .. Len(name) |-> CodeOf(SubSeq(name, k, k))]]

\* Values for Order, SortedReplicas and NameCodes. The order of AllReplicas would matter only if two names had the same hash.
FirstVotersLead == Listed(FirstVoters)
AllReplicas == Listed(Replica)
SpelledCodes(i) == Spellings[i]

\* Replaces Base, whose cost grows with the square of the log's length. ForgottenIsInSnapshot says that the two are equal.
SnapshotSlot(i) == snapshot[i].slot

\* A value for Change. With n replicas, command ck names the first k if k <= n, and otherwise all but the first k - n. So the voter sets
\* have every size, and may be nested, overlap or be disjoint.
FirstOrLast ==
    LET changes == Numbered("c", Value)
        n == Cardinality(Replica)
        voters(k) == {AllReplicas[m] : m \in IF k <= n THEN 1 .. k ELSE k - n + 1 .. n}
    IN  [v \in {changes[k] : k \in DOMAIN changes} |-> voters(CHOOSE k \in DOMAIN changes : changes[k] = v)]
=============================================================================
