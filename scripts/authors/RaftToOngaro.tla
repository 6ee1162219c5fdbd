---------------------------- MODULE RaftToOngaro ----------------------------
(***************************************************************************)
(* Runs Figure 2 of Raft.tla beside Diego Ongaro's raft.tla, which the     *)
(* script provides as TheirRaft.                                           *)
(*                                                                         *)
(* One step of ours may be several of his, so this is not a plain          *)
(* refinement. After each of our steps, his specification takes the steps  *)
(* that Translation lists. Each of them must be enabled (OngaroFollows),   *)
(* and both sides must then have the same state (StatesAgree).             *)
(*                                                                         *)
(* Our actions do not name the message that they receive. So msgs only     *)
(* holds one delivered message, and the others wait in `network`.          *)
(***************************************************************************)
EXTENDS Raft, TLC

CONSTANTS
    s1, s2,
    MaxDelayed,  \* how many messages stay in the network while a server takes a step
    Forbidden    \* the names of the differences that are not allowed

VARIABLES
    network,  \* our messages in flight
    ourTurn,  \* TRUE between Deliver and our next step
    todo,     \* the steps that his specification has yet to take
    oMessages, oElections, oAllLogs, oTerm, oState, oVotedFor, oLog, oCommitIndex,
    oResponded, oGranted, oVoterLog, oNextIndex, oMatchIndex

Ongaro == INSTANCE OngaroRenamed

ourServers == <<durableVars, electionVars, commitIndex, machineVars, leaderVars, historyVars>>
hisOthers == <<oElections, oAllLogs, oTerm, oState, oVotedFor, oLog, oResponded, oGranted,
               oVoterLog, oNextIndex, oMatchIndex>>

-----------------------------------------------------------------------------
\* The mapping of states

\* His terms start at 1, but an empty log has term 0 on both sides. A no-op is the command Nil.
HisLogTerm(t) == IF t = 0 THEN 0 ELSE t + 1
HisEntry(e) == [term |-> e.term + 1, value |-> IF e.type = "noop" THEN Nil ELSE e.value]
HisEntries(entries) == [n \in DOMAIN entries |-> HisEntry(entries[n])]

HisMessage(m) ==
    [mtype |-> m.type, mterm |-> m.term + 1, mdest |-> m.to] @@
    CASE m.type = "RequestVoteRequest" ->
            [msource |-> m.candidateId, mlastLogIndex |-> m.lastLogIndex,
             mlastLogTerm |-> HisLogTerm(m.lastLogTerm)]
      [] m.type = "RequestVoteResponse" -> [msource |-> m.from, mvoteGranted |-> m.voteGranted]
      [] m.type = "AppendEntriesRequest" ->
            [msource |-> m.leaderId, mentries |-> HisEntries(m.entries),
             mprevLogIndex |-> m.prevLogIndex, mprevLogTerm |-> HisLogTerm(m.prevLogTerm),
             mcommitIndex |-> Min2(m.leaderCommit, m.prevLogIndex + Len(m.entries))]
      [] m.type = "AppendEntriesResponse" ->
            [msource |-> m.from, msuccess |-> m.success,
             mmatchIndex |-> IF m.success THEN m.matchIndex ELSE 0]

\* His messages in flight that equal our m, apart from the history field mlog.
Twins(m) == {h \in DOMAIN oMessages : [f \in DOMAIN h \ {"mlog"} |-> h[f]] = HisMessage(m)}
Twin(m) == CHOOSE h \in Twins(m) : TRUE

\* Votes matter only on a candidate, and the two indexes only on a leader.
StatesAgree ==
    todo = <<>> =>
        /\ \A m \in network : Twins(m) # {}
        /\ \A i \in Server :
            /\ oTerm[i] = currentTerm[i] + 1
            /\ oState[i] = state[i]
            /\ oVotedFor[i] = votedFor[i]
            /\ oLog[i] = HisEntries(log[i])
            /\ oCommitIndex[i] = commitIndex[i]
            /\ state[i] = "Candidate" => oGranted[i] = votesGranted[i]
            /\ state[i] = "Leader" => oNextIndex[i] = nextIndex[i] /\ oMatchIndex[i] = matchIndex[i]

-----------------------------------------------------------------------------
\* The mapping of steps

Do(action, i, arg) == <<[action |-> action, i |-> i, arg |-> arg]>>

\* The steps that a named difference needs, or the plain translation if it is forbidden.
Difference(name, steps, plain) == IF name \in Forbidden THEN plain ELSE steps

RECURSIVE AskAll(_, _), Repeated(_, _)
AskAll(i, S) ==
    IF S = {} THEN <<>>
    ELSE LET j == CHOOSE k \in S : TRUE IN Do("RequestVote", i, j) \o AskAll(i, S \ {j})
Repeated(steps, n) == IF n <= 0 THEN <<>> ELSE steps \o Repeated(steps, n - 1)

\* His candidate sends itself a request, answers it, and counts the answer.
OwnVote(i) == Do("RequestVote", i, i) \o Repeated(Do("ReceiveOwn", i, Nil), 2)

\* His leader moves nextIndex back by one for each copy of a rejection.
AfterResponse(i, m) ==
    LET once == Do("Handle", i, m)
        back == nextIndex[i][m.from] - nextIndex'[i][m.from]
    IN  IF UNCHANGED progressVars
        THEN Difference("IgnoreStaleResponse", <<>>, once)
        ELSE Difference("SkipBack", Repeated(Do("Duplicate", i, m) \o once, back - 1), <<>>) \o once

\* Server i takes one of our actions, and todo' lists his steps for it.
Translation(i) ==
    \/ /\ msgs = {}
       /\ \/ Restart(i) /\ todo' = Do("Restart", i, Nil)
          \/ /\ Timeout(i)
             /\ todo' = Do("Timeout", i, Nil) \o Difference("VoteAtOnce", OwnVote(i), <<>>)
                        \o AskAll(i, Server \ {i})
          \/ /\ BecomeLeader(i)
             /\ todo' = Do("BecomeLeader", i, Nil)
                        \o IF NoOp THEN Difference("NoOp", Do("ClientRequest", i, Nil), <<>>)
                           ELSE <<>>
          \/ \E v \in Value : ClientRequest(i, v) /\ todo' = Do("ClientRequest", i, v)
          \/ \E j \in Server : AppendEntries(i, j) /\ todo' = Do("AppendEntries", i, j)
          \/ AdvanceCommitIndex(i) /\ todo' = Do("AdvanceCommitIndex", i, Nil)
    \/ \E m \in msgs :
        \/ UpdateTerm(i, m.term) /\ todo' = Do("Receive", i, m)
        \/ \E j \in Server :
            \/ HandleRequestVoteRequest(i, j) /\ todo' = Do("Handle", i, m)
            \/ HandleRequestVoteResponse(i, j) /\ todo' = Do("Handle", i, m)
            \/ /\ HandleAppendEntriesRequest(i, j)
               /\ todo' = Do("Handle", i, m)
                          \o Difference("KeepCommitIndex", Do("Keep", i, oCommitIndex[i]), <<>>)
            \/ HandleAppendEntriesResponse(i, j) /\ todo' = AfterResponse(i, m)

\* A message stays in flight after UpdateTerm, because another action handles it.
OurStep ==
    /\ ourTurn /\ ourTurn' = FALSE
    /\ \E i \in Server : Translation(i)
    /\ network' = network \cup IF currentTerm' = currentTerm THEN msgs' \ msgs ELSE msgs'
    /\ UNCHANGED <<oMessages, oCommitIndex, hisOthers>>

HisAction(action, i, arg) ==
    CASE action = "Restart" -> Ongaro!Restart(i)
      [] action = "Timeout" -> Ongaro!Timeout(i)
      [] action = "RequestVote" -> Ongaro!RequestVote(i, arg)
      [] action = "BecomeLeader" -> Ongaro!BecomeLeader(i)
      [] action = "ClientRequest" -> Ongaro!ClientRequest(i, arg)
      [] action = "AppendEntries" -> Ongaro!AppendEntries(i, arg)
      [] action = "AdvanceCommitIndex" -> Ongaro!AdvanceCommitIndex(i)
      [] action = "Duplicate" -> Ongaro!DuplicateMessage(Twin(arg))
      [] action \in {"Receive", "Handle"} -> Ongaro!Receive(Twin(arg))
      [] action = "ReceiveOwn" ->
            \E h \in DOMAIN oMessages : h.msource = h.mdest /\ Ongaro!Receive(h)

\* The only step that his specification lacks. An old request does not lower commitIndex.
KeepCommitIndex(i, before) ==
    /\ oCommitIndex' = [oCommitIndex EXCEPT ![i] = Max2(@, before)]
    /\ UNCHANGED <<oMessages, hisOthers>>

\* "Handle" repeats until the message is consumed, because his follower steps down, removes an entry,
\* appends an entry and replies in separate steps.
HisStep ==
    /\ todo # <<>>
    /\ LET step == Head(todo)
       IN  /\ IF step.action = "Keep"
              THEN KeepCommitIndex(step.i, step.arg)
              ELSE HisAction(step.action, step.i, step.arg) /\ Ongaro!Next
           /\ todo' = IF step.action = "Handle" /\ oMessages' = oMessages THEN todo ELSE Tail(todo)
    /\ msgs' = {}
    /\ UNCHANGED <<ourServers, network, ourTurn>>

OngaroFollows == todo # <<>> => ENABLED HisStep

\* Both networks deliver at most one message, delay some, and lose the rest. On his side, that is a
\* sequence of DropMessage and DuplicateMessage.
Deliver ==
    /\ todo = <<>> /\ ~ourTurn /\ ourTurn' = TRUE
    /\ network' \in {S \in SUBSET network : Cardinality(S) <= MaxDelayed}
    /\ msgs' \in {{}} \cup {{m} : m \in network}
    /\ oMessages' = [h \in {Twin(m) : m \in network' \cup msgs'} |-> 2]
    /\ UNCHANGED <<ourServers, todo, oCommitIndex, hisOthers>>

\* The delivered message is lost if no action can handle it.
Discard ==
    /\ ourTurn /\ msgs # {} /\ ~ENABLED OurStep
    /\ msgs' = {}
    /\ UNCHANGED <<ourServers, network, ourTurn, todo, oMessages, oCommitIndex, hisOthers>>

BothInit == Init /\ Ongaro!Init /\ network = {} /\ ourTurn = FALSE /\ todo = <<>>
BothNext == Deliver \/ Discard \/ OurStep \/ HisStep

-----------------------------------------------------------------------------
\* For the models

\* Hides the history variables, and the leftovers of an earlier role, which no action reads.
Essentials ==
    <<durableVars, state, votesGranted, commitIndex, progressVars, msgs, network, ourTurn, todo,
      oTerm, oState, oVotedFor, oLog, oCommitIndex,
      {<<[f \in DOMAIN h \ {"mlog"} |-> h[f]], oMessages[h]>> : h \in DOMAIN oMessages},
      [i \in Server |-> IF oState[i] = "Candidate" THEN <<oResponded[i], oGranted[i]>> ELSE <<>>],
      [i \in Server |-> IF oState[i] = "Leader" THEN <<oNextIndex[i], oMatchIndex[i]>> ELSE <<>>]>>

OneThenOther == <<{s1}, {s2}>>
ThreeTerms == <<{s1}, {s2}, {s1}>>
OneTwice == <<{s1}, {s1}>>

\* Planted bugs, which replace UpToDate, IsQuorum and Committable.
AnyLogWins(i, lastLogIndex, lastLogTerm) == TRUE
OneIsQuorum(S, voters) == S # {}
CountsOldEntries(i) == {n \in LogIndexes(i) : n > commitIndex[i] /\ Decides(Agree(i, n), Config(i))}
=============================================================================
