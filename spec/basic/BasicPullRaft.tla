-------------------------------------- MODULE BasicPullRaft --------------------------------------
\* MongoDB's change to Raft. A server pulls entries from any other server, and reports how far it
\* has come. "Zhou and Mu" is Siyuan Zhou and Shuai Mu, "Fault-Tolerant Replication with Pull-Based
\* Consensus in MongoDB" (NSDI 2021). All that MongoDB kept is the same text as in BasicRaft.tla.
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
    (* @type: $server -> ($server -> Int); *) matchIndex,
    (* @type: Set($message);               *) msgs

termVars     == <<currentTerm, votedFor>>
electionVars == <<state, votesGranted>>
\* @type: <<$server -> Int, $server -> Int>>;
commitVars   == <<commitIndex, lastApplied>>
\* @type: <<$server -> ($server -> Int)>>;
leaderVars   == <<matchIndex>>
vars         == <<termVars, log, electionVars, commitVars, leaderVars, msgs>>

Max(a, b) == IF a > b THEN a ELSE b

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
    /\ matchIndex' = [matchIndex EXCEPT ![i] = [j \in Server |-> 0]]
    /\ UNCHANGED <<termVars, log, votesGranted, commitVars, msgs>>

----------------------------------------------------------------------------------------------------
\* REPLICATION

\* Figure 2, Leaders (5.3): only the leader writes, so an index and a term identify one entry.
ClientRequest(i, v) ==
    /\ state[i] = "Leader"
    /\ log' = [log EXCEPT ![i] = Append(@, [term |-> currentTerm[i], value |-> v])]
    /\ UNCHANGED <<termVars, electionVars, commitVars, leaderVars, msgs>>

\* Zhou and Mu, PullEntries: a server asks any other server, its source, for what follows its last
\* entry. So entries can take the cheapest path. A candidate that pulls gives up its election.
\* MongoDB's heartbeats, which keep timers from running out, are left out.
PullEntries(i, j) ==
    /\ state[i] # "Leader"
    /\ i # j
    /\ state' = [state EXCEPT ![i] = "Follower"]
    /\ Send(Message("PullEntries", i, j, [lastLogIndex |-> Len(log[i])]))
    /\ UNCHANGED <<termVars, log, votesGranted, commitVars, leaderVars>>

\* Zhou and Mu, PullEntries: any server answers, leader or not, after UpdateTerm if that is needed.
\* It sends the rest of its log, and its term at the puller's last index (0 if it has no entry
\* there), so that the puller can compare the logs.
HandlePullEntries(i, j) == \E m \in Received(i, j, "PullEntries") :
    LET prev == m.body.lastLogIndex
        body == [prevLogIndex |-> prev, prevLogTerm |-> TermAt(i, prev),
                 entries |-> SubSeq(log[i], prev + 1, Len(log[i])),
                 lastLogTerm |-> LastTerm(i), sourceCommit |-> commitIndex[i]]
    IN  /\ m.term <= currentTerm[i]
        /\ Send(Message("PullEntriesResponse", i, j, body))
        /\ UNCHANGED <<termVars, log, electionVars, commitVars, leaderVars>>

\* Zhou and Mu, PullEntries: a follower uses a response that fits the end of its log. Unlike in
\* Raft, the source may be in an older term. So a server that has voted for a new leader may still
\* take the entries of an old one, and holding an entry no longer shows that one follows its leader.
\* @type: ($server, $message) => Bool;
Fits(i, m) ==
    /\ state[i] = "Follower"
    /\ m.term <= currentTerm[i]
    /\ m.body.prevLogIndex = Len(log[i])

\* If the entries before the new ones have the same term, the logs agree up to there (5.3). The
\* follower then has the source's whole log, so it can adopt the source's commitIndex.
AcceptEntries(i, j) == \E m \in Received(i, j, "PullEntriesResponse") :
    /\ Fits(i, m)
    /\ m.body.prevLogTerm = LastTerm(i)
    /\ log' = [log EXCEPT ![i] = @ \o m.body.entries]
    /\ commitIndex' = [commitIndex EXCEPT ![i] = Max(@, m.body.sourceCommit)]
    /\ UNCHANGED <<termVars, electionVars, lastApplied, leaderVars, msgs>>

\* Zhou and Mu, rollback: if the logs disagree, the follower removes its last entry, but only for a
\* newer log. That log comes from a later leader, which has all that was committed before it.
Rollback(i, j) == \E m \in Received(i, j, "PullEntriesResponse") :
    /\ Fits(i, m)
    /\ m.body.prevLogTerm # LastTerm(i)
    /\ m.body.lastLogTerm > LastTerm(i)
    /\ log' = [log EXCEPT ![i] = SubSeq(@, 1, Len(@) - 1)]
    /\ UNCHANGED <<termVars, electionVars, commitVars, leaderVars, msgs>>

\* Zhou and Mu, UpdatePosition: the leader does not see who pulls from whom, so each follower
\* reports its last entry. Message adds the follower's current term, which may be newer.
UpdatePosition(i, j) ==
    LET last == [lastLogIndex |-> Len(log[i]), lastLogTerm |-> LastTerm(i)]
    IN  /\ state[i] = "Follower"
        /\ i # j
        /\ Send(Message("UpdatePosition", i, j, last))
        /\ UNCHANGED <<termVars, log, electionVars, commitVars, leaderVars>>

\* Zhou and Mu, UpdatePosition: a log that ends in the leader's term is a prefix of the leader's.
\* The check of m.term does the job of Raft's refusal. A follower that voted in a newer term before
\* it accepted an entry may have elected a leader that lacks the entry. If it were counted, that
\* entry could be committed and then lost. Its report deposes this leader instead, by UpdateTerm.
\* MongoDB once left this term out (SERVER-22136).
HandleUpdatePosition(i, j) == \E m \in Received(i, j, "UpdatePosition") :
    /\ state[i] = "Leader"
    /\ m.term <= currentTerm[i]
    /\ m.body.lastLogTerm = currentTerm[i]
    /\ matchIndex' = [matchIndex EXCEPT ![i][j] = Max(@, m.body.lastLogIndex)]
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
    \/ \E i, j \in Server : PullEntries(i, j)
    \/ \E i, j \in Server : HandlePullEntries(i, j)
    \/ \E i, j \in Server : AcceptEntries(i, j)
    \/ \E i, j \in Server : Rollback(i, j)
    \/ \E i, j \in Server : UpdatePosition(i, j)
    \/ \E i, j \in Server : HandleUpdatePosition(i, j)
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
\*                     sourceCommit: Int];
BasicPullRaft_typedefs == TRUE
====================================================================================================
