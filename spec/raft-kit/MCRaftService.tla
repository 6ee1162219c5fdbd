---------------------------- MODULE MCRaftService ----------------------------
(***************************************************************************)
(* Observes RaftLogMembers, to show that the rules for clients and members *)
(* raise no false alarm.  A leader applies and acknowledges a command when *)
(* it commits the command.                                                 *)
(***************************************************************************)
EXTENDS RaftService

CONSTANTS MaxTerm, MaxIndex,
          Runners  \* the servers that may start an election

VARIABLES entries, votes, written, acks, elections, chosen  \* the rest of RaftLogMembers' state

Protocol == INSTANCE RaftLogMembers WITH InitVoters <- Server, Value <- {"c"}, log <- entries, committed <- chosen

\* A command is named after its term and index, because the kit submits each command once.
AllCommands == {<<"command", t, n>> : t \in 1 .. MaxTerm, n \in 1 .. MaxIndex}
Shown(r) == [n \in DOMAIN r |-> [term |-> r[n].term, value |-> <<IF r[n].type = "value" THEN "command" ELSE "members", r[n].term, n>>]]

\* RaftLogMembers resets the commit index of a leader that steps down, as a restart does.
Shows(i) ==
    LET shown == Shown(entries'[i])
        done  == [n \in 1 .. commitIndex'[i] |-> shown[n].value]
        seen  == [term |-> currentTerm'[i], state |-> state'[i], log |-> shown, commitIndex |-> commitIndex'[i],
                  applied |-> done, members |-> {Protocol!VotersAt(entries'[i], Len(shown))}]
    IN  ObserveService(i, IF commitIndex'[i] < commitIndex[i] THEN "restart" ELSE "step", seen, AllCommands,
                       {done[n] : n \in commitIndex[i] + 1 .. Len(done)} \cap AllCommands)

Act(i) ==
    /\ \/ \E j \in Server : currentTerm[j] > currentTerm[i] /\ Protocol!BecomeFollower(i, currentTerm[j])
       \/ i \in Runners /\ Protocol!StartElection(i)
       \/ \E j \in Server : Protocol!Vote(i, j)
       \/ Protocol!BecomeLeader(i)
       \/ Protocol!ClientRequest(i, "c")
       \/ \E voters \in SUBSET Server \ {Protocol!Voters(i)} : Protocol!Reconfigure(i, voters)
       \/ state[i] # "Leader" /\ currentTerm[i] > 0 /\ \E n \in DOMAIN written[currentTerm[i]] : Protocol!AppendEntries(i, currentTerm[i], 0, n)
       \/ \E n \in DOMAIN entries[i] : Protocol!Commit(i, n)
    /\ Len(entries'[i]) <= MaxIndex
    /\ Shows(i)

MCInit == ServiceInit /\ Protocol!Init
MCNext == \E i \in Server : Act(i)

\* Every bug at once: a leader changes in any way. This shows that each rule can fail.
AnyChange ==
    /\ \E i \in Runners, t \in 1 .. 2, voters \in {Server, Runners}, done \in {<<>>, <<"c">>}, confirmed \in SUBSET {"c"} :
        \E shown \in {<<>>, <<[term |-> 1, value |-> "c"]>>} :
            ObserveService(i, "step", [term |-> t, state |-> "Leader", log |-> shown, commitIndex |-> 0, applied |-> done, members |-> {voters}],
                           {"c"}, confirmed)
    /\ UNCHANGED <<entries, votes, written, acks, elections, chosen>>
=============================================================================
