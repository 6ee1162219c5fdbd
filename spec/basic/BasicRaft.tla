---------------------------------------- MODULE BasicRaft ----------------------------------------
\* Raft, as Figure 2 of its paper states it. The leader pushes its entries to the other servers.
\*
\* Figures and sections are those of Diego Ongaro and John Ousterhout, "In Search of an
\* Understandable Consensus Algorithm (Extended Version)" (2014).
\*
\* The network is the set of all messages ever sent. A message may be received at any time, twice,
\* or never, so the set models delay, reordering, duplication and loss. A timer may run out at any
\* time. A step includes its write to disk, which comes before its messages leave.
EXTENDS Integers, FiniteSets, Sequences

\* The types in comments are only for Apalache. The end of the module defines their names.
CONSTANTS
    (* @type: Set($server); *) Server,  \* the members of the cluster, which never change
    (* @type: Set($value);  *) Value,   \* the commands that clients submit
    (* @type: $server;      *) Nil      \* no server

\* Figure 2, State. Each variable but msgs is a function from a server to that server's value.
\*   currentTerm   on disk: the latest term that the server has seen
\*   votedFor      on disk: the candidate that it voted for in that term, or Nil
\*   log           on disk: its entries, each with a command and the term of its leader
\*   state         "Follower", "Candidate" or "Leader"
\*   votesGranted  on a candidate: the servers that have voted for it
\*   commitIndex   the last index that the server knows to be committed
\*   lastApplied   the last index that it has applied to its state machine
\*   nextIndex     on a leader: for each server, the index of the next entry to send
\*   matchIndex    on a leader: for each server, the last index known to match the leader's log
\*   msgs          every message ever sent
VARIABLES
    (* @type: $server -> Int;              *) currentTerm,
    (* @type: $server -> $server;          *) votedFor,
    (* @type: $server -> Seq($entry);      *) log,
    (* @type: $server -> Str;              *) state,
    (* @type: $server -> Set($server);     *) votesGranted,
    (* @type: $server -> Int;              *) commitIndex,
    (* @type: $server -> Int;              *) lastApplied,
    (* @type: $server -> ($server -> Int); *) nextIndex,
    (* @type: $server -> ($server -> Int); *) matchIndex,
    (* @type: Set($message);               *) msgs

termVars     == <<currentTerm, votedFor>>
electionVars == <<state, votesGranted>>
\* @type: <<$server -> Int, $server -> Int>>;
commitVars   == <<commitIndex, lastApplied>>
\* @type: <<$server -> ($server -> Int), $server -> ($server -> Int)>>;
leaderVars   == <<nextIndex, matchIndex>>
vars         == <<termVars, log, electionVars, commitVars, leaderVars, msgs>>

Max(a, b) == IF a > b THEN a ELSE b
Min(a, b) == IF a < b THEN a ELSE b

\* Any two majorities share a server, so an election hears of every earlier election and commit.
IsMajority(S) == 2 * Cardinality(S) > Cardinality(Server)

\* The term of server i's entry at index n, or 0 if it has no such entry.
TermAt(i, n) == IF n \in DOMAIN log[i] THEN log[i][n].term ELSE 0
LastTerm(i) == TermAt(i, Len(log[i]))

\* Figure 2: every request and response carries its sender's term, to expose stale servers (5.1).
\* @type: (Str, $server, $server, $body) => $message;
Message(type, i, j, body) ==
    [type |-> type, from |-> i, to |-> j, term |-> currentTerm[i], body |-> body]
Send(m) == msgs' = msgs \cup {m}
Received(i, j, type) == {m \in msgs : m.to = i /\ m.from = j /\ m.type = type}

\* Figure 2, State: every server starts as a follower in term 0, with an empty log.
Init ==
    /\ currentTerm = [i \in Server |-> 0]
    /\ votedFor = [i \in Server |-> Nil]
    /\ log = [i \in Server |-> <<>>]
    /\ state = [i \in Server |-> "Follower"]
    /\ votesGranted = [i \in Server |-> {}]
    /\ commitIndex = [i \in Server |-> 0]
    /\ lastApplied = [i \in Server |-> 0]
    /\ nextIndex = [i \in Server |-> [j \in Server |-> 1]]
    /\ matchIndex = [i \in Server |-> [j \in Server |-> 0]]
    /\ msgs = {}

----------------------------------------------------------------------------------------------------
\* ALL SERVERS

\* Figure 2, State: a crash loses all that is not on disk. A server that forgot its term or vote
\* could vote twice, and one that forgot its log could lose a committed entry.
Restart(i) ==
    /\ state' = [state EXCEPT ![i] = "Follower"]
    /\ votesGranted' = [votesGranted EXCEPT ![i] = {}]
    /\ commitIndex' = [commitIndex EXCEPT ![i] = 0]
    /\ lastApplied' = [lastApplied EXCEPT ![i] = 0]
    /\ nextIndex' = [nextIndex EXCEPT ![i] = [j \in Server |-> 1]]
    /\ matchIndex' = [matchIndex EXCEPT ![i] = [j \in Server |-> 0]]
    /\ UNCHANGED <<termVars, log, msgs>>

\* Figure 2, All Servers (5.1): a newer term in any message means that this server is out of date,
\* so it becomes a follower. No other action accepts such a message, so this one comes first.
UpdateTerm(i, j) == \E m \in msgs :
    /\ m.to = i /\ m.from = j
    /\ m.term > currentTerm[i]
    /\ currentTerm' = [currentTerm EXCEPT ![i] = m.term]
    /\ votedFor' = [votedFor EXCEPT ![i] = Nil]
    /\ state' = [state EXCEPT ![i] = "Follower"]
    /\ UNCHANGED <<log, votesGranted, commitVars, leaderVars, msgs>>

\* Figure 2, All Servers (5.3): a server applies entries in order, and only committed ones, because
\* others may still be replaced. Its state machine is the first lastApplied entries of its log.
Apply(i) ==
    /\ commitIndex[i] > lastApplied[i]
    /\ lastApplied' = [lastApplied EXCEPT ![i] = @ + 1]
    /\ UNCHANGED <<termVars, log, electionVars, commitIndex, leaderVars, msgs>>

----------------------------------------------------------------------------------------------------
\* ELECTIONS

\* Figure 2, Followers and Candidates (5.2): a server that hears from no leader, or does not win its
\* election in time, starts a new term. It votes for itself, and asks all others for their votes.
Timeout(i) ==
    /\ state[i] # "Leader"
    /\ state' = [state EXCEPT ![i] = "Candidate"]
    /\ currentTerm' = [currentTerm EXCEPT ![i] = @ + 1]
    /\ votedFor' = [votedFor EXCEPT ![i] = i]
    /\ votesGranted' = [votesGranted EXCEPT ![i] = {i}]
    /\ LET last == [lastLogIndex |-> Len(log[i]), lastLogTerm |-> LastTerm(i)]
           Request(j) == [Message("RequestVote", i, j, last) EXCEPT !.term = @ + 1]
       IN  msgs' = msgs \cup {Request(j) : j \in Server \ {i}}
    /\ UNCHANGED <<log, commitVars, leaderVars>>

\* Section 5.4.1: a candidate's log must not be behind the voter's. One of the voters holds every
\* committed entry, so the winner does too. The term counts first, since a long log may be stale.
\* @type: ($body, $server) => Bool;
UpToDate(last, i) ==
    \/ last.lastLogTerm > LastTerm(i)
    \/ last.lastLogTerm = LastTerm(i) /\ last.lastLogIndex >= Len(log[i])

\* Figure 2, RequestVote RPC (5.1, 5.2): one vote in each term, so that a term has only one leader.
\* @type: ($server, $message) => Bool;
Grants(i, m) ==
    /\ m.term = currentTerm[i]
    /\ votedFor[i] \in {Nil, m.from}
    /\ UpToDate(m.body, i)

HandleRequestVote(i, j) == \E m \in Received(i, j, "RequestVote") :
    /\ m.term <= currentTerm[i]
    /\ votedFor' = [votedFor EXCEPT ![i] = IF Grants(i, m) THEN j ELSE @]
    /\ Send(Message("RequestVoteResponse", i, j, [voteGranted |-> Grants(i, m)]))
    /\ UNCHANGED <<currentTerm, log, electionVars, commitVars, leaderVars>>

\* Section 5.2: a candidate counts only votes of this term. An older voter may have voted again.
HandleRequestVoteResponse(i, j) == \E m \in Received(i, j, "RequestVoteResponse") :
    /\ state[i] = "Candidate"
    /\ m.term = currentTerm[i]
    /\ m.body.voteGranted
    /\ votesGranted' = [votesGranted EXCEPT ![i] = @ \cup {j}]
    /\ UNCHANGED <<termVars, log, state, commitVars, leaderVars, msgs>>

\* Figure 2, Candidates (5.2): a majority of votes wins. The new leader knows nothing of the other
\* logs, because they may have changed since it last led.
BecomeLeader(i) ==
    /\ state[i] = "Candidate"
    /\ IsMajority(votesGranted[i])
    /\ state' = [state EXCEPT ![i] = "Leader"]
    /\ nextIndex' = [nextIndex EXCEPT ![i] = [j \in Server |-> Len(log[i]) + 1]]
    /\ matchIndex' = [matchIndex EXCEPT ![i] = [j \in Server |-> 0]]
    /\ UNCHANGED <<termVars, log, votesGranted, commitVars, msgs>>

----------------------------------------------------------------------------------------------------
\* REPLICATION

\* Figure 2, Leaders (5.3): only the leader writes, so an index and a term identify one entry.
ClientRequest(i, v) ==
    /\ state[i] = "Leader"
    /\ log' = [log EXCEPT ![i] = Append(@, [term |-> currentTerm[i], value |-> v])]
    /\ UNCHANGED <<termVars, electionVars, commitVars, leaderVars, msgs>>

\* Figure 2, Leaders (5.2, 5.3): the leader sends its entries from nextIndex up to some index n, and
\* names the entry before them. A request without entries is a heartbeat, which prevents elections.
AppendEntries(i, j) == \E n \in 0 .. Len(log[i]) :
    LET prev == nextIndex[i][j] - 1
        body == [prevLogIndex |-> prev, prevLogTerm |-> TermAt(i, prev),
                 entries |-> SubSeq(log[i], prev + 1, n), leaderCommit |-> commitIndex[i]]
    IN  /\ state[i] = "Leader"
        /\ i # j
        /\ Send(Message("AppendEntries", i, j, body))
        /\ UNCHANGED <<termVars, log, electionVars, commitVars, leaderVars>>

\* Figure 2, Candidates (5.2): a candidate that hears from the leader of its term has lost.
ReturnToFollower(i, j) == \E m \in Received(i, j, "AppendEntries") :
    /\ state[i] = "Candidate"
    /\ m.term = currentTerm[i]
    /\ state' = [state EXCEPT ![i] = "Follower"]
    /\ UNCHANGED <<termVars, log, votesGranted, commitVars, leaderVars, msgs>>

\* Figure 2, AppendEntries RPC, 1 and 2. A server that has moved on refuses an old leader's entries,
\* so that leader cannot commit behind the back of a newer one (5.1). And if the entries before the
\* new ones have the same term, the logs agree up to there (5.3).
\* @type: ($server, $message) => Bool;
Accepts(i, m) ==
    /\ m.term = currentTerm[i]
    /\ TermAt(i, m.body.prevLogIndex) = m.body.prevLogTerm

RejectAppendEntries(i, j) == \E m \in Received(i, j, "AppendEntries") :
    /\ m.term <= currentTerm[i]
    /\ ~ Accepts(i, m)
    /\ Send(Message("AppendEntriesResponse", i, j, [success |-> FALSE, matchIndex |-> 0]))
    /\ UNCHANGED <<termVars, log, electionVars, commitVars, leaderVars>>

\* Figure 2, AppendEntries RPC, 3 and 4 (5.3): new entries replace a conflicting entry and all after
\* it. A delayed request that brings nothing new must delete nothing, since the rest may be counted.
\* @type: ($server, Int, Seq($entry)) => Seq($entry);
Merged(i, prev, entries) ==
    IF \A k \in DOMAIN entries : TermAt(i, prev + k) = entries[k].term THEN log[i]
    ELSE SubSeq(log[i], 1, prev) \o entries

\* Figure 2, AppendEntries RPC, 5: only the entries up to last are known to be the leader's, so the
\* commit stops there. Max keeps a delayed request from lowering commitIndex.
AcceptAppendEntries(i, j) == \E m \in Received(i, j, "AppendEntries") :
    LET last == m.body.prevLogIndex + Len(m.body.entries)
    IN  /\ state[i] = "Follower"
        /\ Accepts(i, m)
        /\ log' = [log EXCEPT ![i] = Merged(i, m.body.prevLogIndex, m.body.entries)]
        /\ commitIndex' = [commitIndex EXCEPT ![i] = Max(@, Min(m.body.leaderCommit, last))]
        /\ Send(Message("AppendEntriesResponse", i, j, [success |-> TRUE, matchIndex |-> last]))
        /\ UNCHANGED <<termVars, electionVars, lastApplied, leaderVars>>

\* Figure 2, Leaders (5.3): a success tells the leader how far the logs match. After a failure, it
\* tries one entry earlier. A response from an earlier term says nothing about today's logs.
HandleAppendEntriesResponse(i, j) == \E m \in Received(i, j, "AppendEntriesResponse") :
    LET matched == Max(matchIndex[i][j], m.body.matchIndex)
        next == IF m.body.success THEN matched + 1 ELSE Max(1, nextIndex[i][j] - 1)
    IN  /\ state[i] = "Leader"
        /\ m.term = currentTerm[i]
        /\ matchIndex' = [matchIndex EXCEPT ![i][j] = matched]
        /\ nextIndex' = [nextIndex EXCEPT ![i][j] = next]
        /\ UNCHANGED <<termVars, log, electionVars, commitVars, msgs>>

\* Figure 2, Leaders (5.3, 5.4.2): an entry of the leader's own term is committed once a majority
\* holds it, and so are all before it. An older entry on a majority may still be lost (Figure 8).
AdvanceCommitIndex(i) == \E n \in 0 .. Len(log[i]) :
    /\ state[i] = "Leader"
    /\ n > commitIndex[i]
    /\ IsMajority({j \in Server : j = i \/ matchIndex[i][j] >= n})
    /\ TermAt(i, n) = currentTerm[i]
    /\ commitIndex' = [commitIndex EXCEPT ![i] = n]
    /\ UNCHANGED <<termVars, log, electionVars, lastApplied, leaderVars, msgs>>

\* Any server may take any enabled step. Nothing forces it to, since a slow server is not wrong.
Next ==
    \/ \E i \in Server : Restart(i)
    \/ \E i, j \in Server : UpdateTerm(i, j)
    \/ \E i \in Server : Apply(i)
    \/ \E i \in Server : Timeout(i)
    \/ \E i, j \in Server : HandleRequestVote(i, j)
    \/ \E i, j \in Server : HandleRequestVoteResponse(i, j)
    \/ \E i \in Server : BecomeLeader(i)
    \/ \E i \in Server, v \in Value : ClientRequest(i, v)
    \/ \E i, j \in Server : AppendEntries(i, j)
    \/ \E i, j \in Server : ReturnToFollower(i, j)
    \/ \E i, j \in Server : RejectAppendEntries(i, j)
    \/ \E i, j \in Server : AcceptAppendEntries(i, j)
    \/ \E i, j \in Server : HandleAppendEntriesResponse(i, j)
    \/ \E i \in Server : AdvanceCommitIndex(i)

Spec == Init /\ [][Next]_vars

----------------------------------------------------------------------------------------------------
\* THE GUARANTEES OF FIGURE 3

\* Both logs have n entries or more, and the first n are the same.
\* @type: (Seq($entry), Seq($entry), Int) => Bool;
Agree(r, s, n) == n <= Len(r) /\ n <= Len(s) /\ \A k \in 1 .. n : r[k] = s[k]

\* A term has at most one leader.
ElectionSafety == \A i, j \in Server :
    state[i] = "Leader" /\ state[j] = "Leader" /\ currentTerm[i] = currentTerm[j] => i = j

\* A leader never changes or removes an entry of its log.
LeaderAppendOnly ==
    [][\A i \in Server : state[i] = "Leader" => Agree(log[i], log'[i], Len(log[i]))]_log

\* Two logs with the same term at an index are the same up to that index.
LogMatching == \A i, j \in Server : \A n \in DOMAIN log[i] :
    TermAt(i, n) = TermAt(j, n) => Agree(log[i], log[j], n)

\* A leader holds every entry that was committed in its term or before.
LeaderCompleteness == \A i, j \in Server :
    state[i] = "Leader" /\ currentTerm[i] >= currentTerm[j] => Agree(log[i], log[j], commitIndex[j])

\* No two servers apply different entries at the same index.
StateMachineSafety == \A i, j \in Server :
    lastApplied[i] <= lastApplied[j] => Agree(log[i], log[j], lastApplied[i])

\* What clients rely on follows from these: no server loses an entry that it knows is committed.
CommittedStays == [][\A i \in Server : Agree(log[i], log'[i], commitIndex[i])]_log

----------------------------------------------------------------------------------------------------
\* TYPES FOR APALACHE

\* A body contains only the fields of its message's type, so Apalache needs --features=no-rows.
\* @typeAlias: server = Str;
\* @typeAlias: value = Str;
\* @typeAlias: entry = [term: Int, value: $value];
\* @typeAlias: message = [type: Str, from: $server, to: $server, term: Int, body: $body];
\* @typeAlias: body = [lastLogIndex: Int, lastLogTerm: Int, voteGranted: Bool,
\*                     prevLogIndex: Int, prevLogTerm: Int, entries: Seq($entry),
\*                     leaderCommit: Int, success: Bool, matchIndex: Int];
BasicRaft_typedefs == TRUE
====================================================================================================
