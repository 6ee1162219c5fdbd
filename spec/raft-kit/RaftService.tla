----------------------------- MODULE RaftService -----------------------------
(***************************************************************************)
(* Extends RaftObserved with clients, snapshots, handover and changes of   *)
(* members.  "Thesis" is Ongaro's dissertation.  A model overrides         *)
(* IsQuorum with IsQuorumOfMembers.                                        *)
(***************************************************************************)
EXTENDS RaftObserved

VARIABLES
    submitted,     \* the commands that clients have submitted
    acknowledged,  \* each command that a server has confirmed to its client, with the newest term at that time
    members,       \* members[i]: the sets of voters that server i counts; there are two in joint consensus
    changedAt      \* changedAt[i]: at most the index of leader i's last change of members, or 0

allVars == <<vars, submitted, acknowledged, members, changedAt>>

IsMajority(Q, configuration) == \A voters \in configuration : 2 * Cardinality(Q \cap voters) > Cardinality(voters)
IsQuorumOfMembers(i, Q) == IsMajority(Q, members[i])

StaysLeader(i) == state[i] = "Leader" /\ state'[i] = "Leader" /\ currentTerm'[i] = currentTerm[i]
ChangesMembers(i) == StaysLeader(i) /\ members'[i] # members[i]
NewestTerm == currentTerm[CHOOSE i \in Server : \A j \in Server : currentTerm[j] <= currentTerm[i]]

ServiceInit ==
    /\ Init
    /\ submitted = {}
    /\ acknowledged = {}
    /\ members = [i \in Server |-> {Server}]
    /\ changedAt = [i \in Server |-> 0]

\* Like Observe. `commands` are all commands so far, and server i has confirmed `confirmed` in this step.
ObserveService(i, event, seen, commands, confirmed) ==
    /\ Observe(i, event, seen)
    /\ submitted' = commands
    /\ acknowledged' = acknowledged \cup {[value |-> c, term |-> NewestTerm'] : c \in confirmed}
    /\ members' = [members EXCEPT ![i] = seen.members]
    /\ changedAt' = [changedAt EXCEPT ![i] = IF ChangesMembers(i) THEN Min2(Len(log[i]) + 1, Len(seen.log))
                                             ELSE IF StaysLeader(i) THEN @ ELSE 0]

\* The next-state relation of the kit's own model, whose steps come from the code.
Idle == UNCHANGED allVars

Contains(entries, command) == \E n \in DOMAIN entries : entries[n].value = command

\* Leaves out no-ops and the other entries that servers write for themselves.
Commands(values) == SelectSeq(values, LAMBDA v : v \in submitted)

\* A forwarded command can enter the log twice, and a state machine may drop the second copy.
WithoutRepeats(s) ==
    LET firsts == SelectSeq([n \in DOMAIN s |-> n], LAMBDA n : \A k \in 1 .. n - 1 : s[k] # s[n])
    IN  [k \in DOMAIN firsts |-> s[firsts[k]]]

-----------------------------------------------------------------------------
(* The first level.                                                        *)

\* Applying (Figure 2): a server applies the committed commands in the order of the log, and neither skips nor repeats an entry.
AppliesInOrder ==
    LET expected == Commands([n \in DOMAIN committed |-> committed[n].entry.value])
        actual   == Commands(applied[last.server])
    IN  Log!IsPrefix(actual, expected) \/ Log!IsPrefix(actual, WithoutRepeats(expected))

\* Durability (section 5.3): a command that was acknowledged to its client is in the log of every later leader.
AcknowledgedIsKept ==
    \A i \in Server : state[i] = "Leader" => \A a \in acknowledged : a.term < currentTerm[i] => Contains(log[i], a.value)

\* Handover (thesis, section 3.10): a server that leads after a failed handover accepts commands again.
HandoverEnds(leaders, commands) == \A i \in leaders : state[i] = "Leader" => \E c \in commands : Contains(log[i], c)

-----------------------------------------------------------------------------
(* The second level.                                                       *)

\* Clients (Figure 2): a server acknowledges a command only after it is committed.
AcknowledgesOnlyCommitted == [][\A a \in acknowledged' \ acknowledged : Contains(CommittedEntries', a.value)]_allVars

\* Snapshots (section 7): taking or installing a snapshot never removes a command from the state machine.
SnapshotKeepsApplied == [][\A i \in Server : Steps(i) => Len(applied'[i]) >= Len(applied[i])]_allVars

\* Members (thesis, section 4.1): servers with the same log and commit index count the same voters, also after a truncation, a snapshot or a restart.
MembersFollowLog ==
    \A i, j \in Server : members[i] # members[j] => log[i] # log[j] \/ commitIndex[i] # commitIndex[j]

\* Members (thesis, section 4.1): a leader changes the members only after its previous change is committed.
OneChangeAtATime == [][\A i \in Server : ChangesMembers(i) => commitIndex'[i] >= changedAt[i]]_allVars

\* Members (Ongaro's correction of 2015): without joint consensus, a leader commits an entry of its own term before it changes the members.
CommitsBeforeChange ==
    [][\A i \in Server : ChangesMembers(i) /\ members[i] \cap members'[i] = {} =>
        Log!LastTerm(Covered(log'[i], commitIndex'[i])) = currentTerm[i]]_allVars
=============================================================================
