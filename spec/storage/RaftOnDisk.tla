------------------------------ MODULE RaftOnDisk ------------------------------
(***************************************************************************)
(* Raft's elections, and one entry of its log, on a disk on which what a   *)
(* server must remember is NOT written at once.                            *)
(*                                                                         *)
(* Elsewhere (Raft, Paxos, PullRaft) a step and the write that it needs    *)
(* are one action.  Here a step changes the memory, the write is on its    *)
(* way, and a crash keeps any part of it.  What makes up for that is one   *)
(* rule: no message leaves before what it says is durable.  A vote is the  *)
(* message that answers a candidate; an acknowledgement says that an entry *)
(* is in the log, and what a leader says to itself counts as a message.    *)
(*                                                                         *)
(* The parts of the disk are the term, the vote and the entry.  Each of    *)
(* them is written as a whole (PageStore and LogFile show how).  Whether   *)
(* term and vote are one record, so that a crash keeps both or none, is up *)
(* to a constant.  If they are two, the vote is written only after the     *)
(* term is durable: that is two syncs again.                               *)
(*                                                                         *)
(* The core is smaller than that of Raft.tla: the log has room for one     *)
(* entry, requests are not messages, and a step may look at the server     *)
(* that asks.  After Diego Ongaro and John Ousterhout, "In Search of an    *)
(* Understandable Consensus Algorithm" (2014), to whose sections the       *)
(* comments refer.                                                         *)
(***************************************************************************)
EXTENDS Integers, FiniteSets

\* @typeAlias: content = { term: Int, vote: SERVER, entry: Int };
RaftOnDisk_typedefs == TRUE

CONSTANTS
    \* @type: Set(SERVER);
    Server,     \* the processes
    \* @type: Set(SERVER);
    Contender,  \* the servers that may run for election in the model
    \* @type: Set(Set(SERVER));
    Quorum,     \* the sets of servers that elect and commit
    \* @type: Int;
    MaxTerm,    \* the last term: a bound of the model
    \* @type: SERVER;
    None,       \* nobody: the vote of a server that has not voted
    \* @type: Bool;
    OneRecord   \* are term and vote one record on the disk?

VARIABLES
    \* @type: SERVER -> $content;
    memory,     \* memory[i]: term, vote and entry as server i works with them; the entry is its term, 0 for none: volatile
    \* @type: SERVER -> $content;
    disk,       \* disk[i]: the same on the disk of server i: DURABLE
    \* @type: SERVER -> Set(Str);
    dirty,      \* dirty[i]: the parts that server i has given to write, and that are not known to be on the disk: volatile
    \* @type: SERVER -> Str;
    role,       \* role[i]: "Follower", "Candidate" or "Leader": volatile
    \* @type: Set(<<SERVER, Int, SERVER>>);
    votes,      \* the votes that were sent, with voter, term and candidate
    \* @type: Set(<<SERVER, Int>>);
    acks,       \* the acknowledgements that were sent, with server and term
    \* @type: Set(Int);
    committed   \* history: the entries that a leader has committed, by their terms

\* One name for the whole state, because [Next]_vars needs it.
vars == <<memory, disk, dirty, role, votes, acks, committed>>

\* Any two quorums intersect.
ASSUME QuorumAssumption == \A Q, R \in Quorum : Q \cap R # {} /\ Q \subseteq Server

-----------------------------------------------------------------------------

\* The parts of the durable state.
Part == {"term", "vote", "entry"}

\* The disk of server i after the dirty parts in `kept` were written.
Partly(i, kept) ==
    [term |-> IF "term" \in kept THEN memory[i].term ELSE disk[i].term,
     vote |-> IF "vote" \in kept THEN memory[i].vote ELSE disk[i].vote,
     entry |-> IF "entry" \in kept THEN memory[i].entry ELSE disk[i].entry]

\* Can a crash leave that? One record is kept as a whole.
CanBeLeft(i, kept) == kept \subseteq dirty[i] /\ (OneRecord => ("term" \in kept <=> "vote" \in kept))

\* The parts that a new term writes. They include the cleared vote if term and vote share a record.
TermParts == IF OneRecord THEN {"term", "vote"} ELSE {"term"}

\* The parts that a vote writes.
VoteParts == IF OneRecord THEN {"term", "vote"} ELSE {"vote"}

\* If term and vote are two records, the vote waits until the term is durable: a vote of the new term beside the old term would be taken
\* for one of the old term.
MayWriteVote(i) == OneRecord \/ "term" \notin dirty[i]

\* Is the vote of server i durable? If it has voted, its term then is too, because MayWriteVote never lets the vote get ahead of the term.
VoteIsDurable(i) == "vote" \notin dirty[i]

\* Is the log of server i durable?
LogIsDurable(i) == dirty[i] = {}

\* Section 5.4.1, for one entry: the log of i is as up-to-date as that of j.
UpToDate(i, j) == memory[i].entry >= memory[j].entry

\* Does i have to answer to candidate j? Both are in one term, and j's own is durable, or it could ask again in the same term.
MayVote(i, j) ==
    /\ role[j] = "Candidate"
    /\ memory[j].term = memory[i].term
    /\ "term" \notin dirty[j]
    /\ UpToDate(j, i)

\* The servers that have sent i a vote in its term, and the servers that have acknowledged its
\* entry.
VotedFor(i) == {j \in Server : <<j, memory[i].term, i>> \in votes}
Acknowledged(i) == {j \in Server : <<j, memory[i].term>> \in acks}

-----------------------------------------------------------------------------

\* At first every server is a follower in term 0, has voted for nobody, and has an empty log.
Init ==
    /\ memory = [i \in Server |-> [term |-> 0, vote |-> None, entry |-> 0]]
    /\ disk = memory
    /\ dirty = [i \in Server |-> {}]
    /\ role = [i \in Server |-> "Follower"]
    /\ votes = {}
    /\ acks = {}
    /\ committed = {}

\* Server i enters term t, clears its vote, and starts the disk write.
NewTerm(i, t, r) ==
    /\ memory' = [memory EXCEPT ![i].term = t, ![i].vote = None]
    /\ dirty' = [dirty EXCEPT ![i] = @ \cup TermParts]
    /\ role' = [role EXCEPT ![i] = r]
    /\ UNCHANGED <<disk, votes, acks, committed>>

\* Server i runs for election in the next term (section 5.2). It votes for itself like any other
\* voter.
Timeout(i) ==
    /\ role[i] # "Leader"
    /\ memory[i].term < MaxTerm
    /\ NewTerm(i, memory[i].term + 1, "Candidate")

\* Server i hears of the term of server j (section 5.1).
UpdateTerm(i, j) ==
    /\ memory[j].term > memory[i].term
    /\ "term" \notin dirty[j]
    /\ NewTerm(i, memory[j].term, "Follower")

\* Server i records its vote for j (sections 5.2 and 5.4.1), but does not send it yet.
Vote(i, j) ==
    /\ MayVote(i, j)
    /\ memory[i].vote = None
    /\ MayWriteVote(i)
    /\ memory' = [memory EXCEPT ![i].vote = j]
    /\ dirty' = [dirty EXCEPT ![i] = @ \cup VoteParts]
    /\ UNCHANGED <<disk, role, votes, acks, committed>>

\* All that server i has given to write is on its disk.
Sync(i) ==
    /\ dirty[i] # {}
    /\ disk' = [disk EXCEPT ![i] = Partly(i, dirty[i])]
    /\ dirty' = [dirty EXCEPT ![i] = {}]
    /\ UNCHANGED <<memory, role, votes, acks, committed>>

\* Server i tells candidate j that it has voted for it: the vote is durable, or a crash could take it back.
Reply(i, j) ==
    /\ MayVote(i, j)
    /\ memory[i].vote = j
    /\ VoteIsDurable(i)
    /\ votes' = votes \cup {<<i, memory[i].term, j>>}
    /\ UNCHANGED <<memory, disk, dirty, role, acks, committed>>

\* Candidate i has the votes of a quorum (section 5.2).
BecomeLeader(i) ==
    /\ role[i] = "Candidate"
    /\ \E Q \in Quorum : Q \subseteq VotedFor(i)
    /\ role' = [role EXCEPT ![i] = "Leader"]
    /\ UNCHANGED <<memory, disk, dirty, votes, acks, committed>>

\* Server i gets the entry: its memory has it, its disk will.
Appended(i, entry) ==
    /\ memory' = [memory EXCEPT ![i].entry = entry]
    /\ dirty' = [dirty EXCEPT ![i] = @ \cup {"entry"}]

\* Leader i gets a command from a client and appends it to its log (section 5.3).
ClientRequest(i) ==
    /\ role[i] = "Leader"
    /\ memory[i].entry = 0
    /\ Appended(i, memory[i].term)
    /\ UNCHANGED <<disk, role, votes, acks, committed>>

\* Follower j takes over the entry of leader i; that the leader's own is durable is not asked (dissertation, section 10.2.1).
AppendEntries(i, j) ==
    /\ role[i] = "Leader"
    /\ memory[j].term = memory[i].term
    /\ memory[i].entry # 0
    /\ memory[j].entry # memory[i].entry
    /\ Appended(j, memory[i].entry)
    /\ role' = [role EXCEPT ![j] = "Follower"]
    /\ UNCHANGED <<disk, votes, acks, committed>>

\* That server i has the entry of its term is known.
Acknowledges(i) ==
    /\ memory[i].entry # 0
    /\ memory[i].entry = memory[i].term
    /\ acks' = acks \cup {<<i, memory[i].term>>}
    /\ UNCHANGED <<memory, disk, dirty, role, votes, committed>>

\* Follower i tells the leader that it has the entry, which is durable (section 5.3).
Acknowledge(i) ==
    /\ role[i] # "Leader"
    /\ LogIsDurable(i)
    /\ Acknowledges(i)

\* Leader i counts its own copy of the entry once that copy is durable.
CountItself(i) ==
    /\ role[i] = "Leader"
    /\ LogIsDurable(i)
    /\ Acknowledges(i)

\* Leader i commits the entry of its term: a quorum has it (section 5.4.2). The client is told.
Commit(i) ==
    /\ role[i] = "Leader"
    /\ \E Q \in Quorum : Q \subseteq Acknowledged(i)
    /\ committed' = committed \cup {memory[i].term}
    /\ UNCHANGED <<memory, disk, dirty, role, votes, acks>>

\* Server i crashes and restarts. Any subset of its pending writes has reached the disk.
Crash(i, kept) ==
    /\ CanBeLeft(i, kept)
    /\ disk' = [disk EXCEPT ![i] = Partly(i, kept)]
    /\ memory' = [memory EXCEPT ![i] = Partly(i, kept)]
    /\ dirty' = [dirty EXCEPT ![i] = {}]
    /\ role' = [role EXCEPT ![i] = "Follower"]
    /\ UNCHANGED <<votes, acks, committed>>

\* Any server may take any step.
Next ==
    \/ \E i \in Contender : Timeout(i)
    \/ \E i, j \in Server : UpdateTerm(i, j)
    \/ \E i \in Server, j \in Contender : Vote(i, j)
    \/ \E i \in Server : Sync(i)
    \/ \E i \in Server, j \in Contender : Reply(i, j)
    \/ \E i \in Contender : BecomeLeader(i)
    \/ \E i \in Contender : ClientRequest(i)
    \/ \E i \in Contender, j \in Server : AppendEntries(i, j)
    \/ \E i \in Server : Acknowledge(i)
    \/ \E i \in Contender : CountItself(i)
    \/ \E i \in Contender : Commit(i)
    \/ \E i \in Server, kept \in SUBSET Part : Crash(i, kept)

\* Safety only: a server that never does anything is slow, not wrong.
Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------

\* The types of a server's state.
Terms == 0 .. MaxTerm
Contents == [term : Terms, vote : Contender \cup {None}, entry : Terms]

\* The types of all variables.
TypeOK ==
    /\ memory \in [Server -> Contents]
    /\ disk \in [Server -> Contents]
    /\ dirty \in [Server -> SUBSET Part]
    /\ role \in [Server -> {"Follower", "Candidate", "Leader"}]
    /\ votes \subseteq Server \X Terms \X Contender
    /\ acks \subseteq Server \X Terms
    /\ committed \subseteq Terms

\* A vote that was sent is on the voter's disk, unless that disk has a later term.
VoteDurableBeforeReply ==
    \A v \in votes : disk[v[1]].term > v[2] \/ (disk[v[1]].term = v[2] /\ disk[v[1]].vote = v[3])

\* A server learns a term only from a server that has it on disk, so no candidate runs twice in one
\* term.
TermDurableBeforeRequest == \A i \in Server : role[i] = "Follower" => \E j \in Server : disk[j].term >= memory[i].term

\* An acknowledged entry is on the sender's disk, unless a later leader's entry has replaced it.
AckDurableBeforeReply == \A a \in acks : disk[a[1]].entry >= a[2]

\* Figure 3: at most one leader is elected in a term, including leaders that have crashed.
Elected(i, t) == \E Q \in Quorum : \A j \in Q : <<j, t, i>> \in votes
ElectionSafety == \A t \in Terms : \A i, j \in Contender : Elected(i, t) /\ Elected(j, t) => i = j

\* Section 5.3: only a leader gets entries from clients, so that the term of each entry, and of each that is acknowledged, is one in which
\* somebody was elected.
EntriesAreOfLeaders ==
    /\ \A i \in Server : memory[i].entry # 0 => \E j \in Contender : Elected(j, memory[i].entry)
    /\ \A a \in acks : \E j \in Contender : Elected(j, a[2])

\* Figure 3: a leader of a later term has the committed entry.
LeaderCompleteness ==
    \A i \in Server : role[i] = "Leader" => \A t \in committed : t <= memory[i].term => memory[i].entry = t

\* An entry that was acknowledged to a client stays on the disks of a quorum.
AckedSurvivesCrash == \A t \in committed : \E Q \in Quorum : \A j \in Q : disk[j].entry = t

\* A part that is not dirty is on the disk. The exception is a cleared vote, which is not written if it is a separate record.
CleanIsDurable ==
    \A i \in Server :
        /\ "term" \in dirty[i] \/ disk[i].term = memory[i].term
        /\ "entry" \in dirty[i] \/ disk[i].entry = memory[i].entry
        /\ "vote" \in dirty[i] \/ disk[i].vote = memory[i].vote \/ (~ OneRecord /\ memory[i].vote = None)

\* The term that a server remembers never falls.
MonotonicTerm == [][\A i \in Server : disk'[i].term >= disk[i].term]_vars

\* Section 5.2: a vote goes to a candidate of its term, which has that term on its disk and so cannot come back and ask for it again.
VotesAnswerCandidates == [][\A v \in votes' \ votes : role[v[3]] = "Candidate" /\ disk[v[3]].term = v[2]]_votes

\* Figure 4: only a candidate becomes leader. A leader can only become a follower, in a later term
\* or by a crash that leaves no pending write.
StatesInOrder ==
    [][\A i \in Server :
        /\ role'[i] = "Leader" => role[i] \in {"Leader", "Candidate"}
        /\ role[i] = "Leader" /\ role'[i] # "Leader" =>
            role'[i] = "Follower" /\ (memory'[i].term > memory[i].term \/ dirty'[i] = {})]_role

\* Does anybody lead in term t?
IsLed(t) == \E i \in Server : role[i] = "Leader" /\ memory[i].term = t

\* Section 5.3: an entry is committed by the leader of its term, and a log changes by the leader of its server's term, or by a crash.
OnlyLeadersLead ==
    [][/\ \A t \in committed' \ committed : IsLed(t)
       /\ \A i \in Server : memory'[i].entry \in {memory[i].entry, disk[i].entry} \/ IsLed(memory[i].term)]_<<memory, committed>>

\* Figure 3: a leader never loses or replaces its entry. A server that gets an entry from another server becomes a follower.
LeaderAppendOnly ==
    [][\A i \in Server : memory'[i].entry # memory[i].entry /\ role'[i] # "Follower" =>
        role[i] = "Leader" /\ memory[i].entry = 0 /\ memory'[i].entry = memory[i].term]_memory

\* Sections 5.1 and 5.2: a server enters a new term without a vote, either as a candidate in its next term or as a follower in the term
\* of another server.
NewTermsStartFresh ==
    [][\A i \in Server : memory'[i].term > memory[i].term =>
        /\ memory'[i].vote = None
        /\ \/ role'[i] = "Candidate" /\ memory'[i].term = memory[i].term + 1 /\ Timeout(i)
           \/ role'[i] = "Follower" /\ \E j \in Server : memory'[i].term = memory[j].term]_memory
=============================================================================
