------------------------------- MODULE TraceCCF -------------------------------
(***************************************************************************)
(* Translates the logs of CCF's raft_driver into steps of Raft. CCFSteps   *)
(* lists the steps of each event. docs/reference/trace-logs.md explains how to write *)
(* such a module, and which errors this module misses.                     *)
(***************************************************************************)
EXTENDS TraceRaft

\* The state as a log shows it.
CCFSeen(i) ==
    [current_view |-> currentTerm[i], last_idx |-> LastIndex(i), commit_idx |-> commitIndex[i], leadership_state |-> state[i]]

CCFMessage(m) ==
    CASE m.type = "RequestVoteRequest" ->
            [msg |-> "raft_request_vote", from |-> m.candidateId, to |-> m.to, term |-> m.term,
             last_committable_idx |-> m.lastLogIndex, term_of_last_committable_idx |-> m.lastLogTerm, raft |-> m]
      [] m.type = "RequestVoteResponse" ->
            [msg |-> "raft_request_vote_response", from |-> m.from, to |-> m.to, term |-> m.term, vote_granted |-> m.voteGranted, raft |-> m]
      [] m.type = "AppendEntriesRequest" ->
            [msg |-> "raft_append_entries", from |-> m.leaderId, to |-> m.to, term |-> m.term,
             prev_idx |-> m.prevLogIndex, prev_term |-> m.prevLogTerm, idx |-> m.prevLogIndex + Len(m.entries),
             term_of_idx |-> IF m.entries = <<>> THEN m.prevLogTerm ELSE m.entries[Len(m.entries)].term,
             leader_commit_idx |-> m.leaderCommit, raft |-> m]
      [] m.type = "AppendEntriesResponse" ->
            [msg |-> "raft_append_entries_response", from |-> m.from, to |-> m.to, term |-> m.term,
             last_log_idx |-> m.matchIndex, success |-> IF m.success THEN "OK" ELSE "FAIL", raft |-> m]

CCFSent == {CCFMessage(m) : m \in msgs}

-----------------------------------------------------------------------------
\* The steps that server i takes for event e.

CCFSteps(i, e) ==
    LET named == e.function
        role == IF e.state.leadership_state = "None" THEN "Follower" ELSE e.state.leadership_state
        shown == [current_view |-> e.state.current_view, last_idx |-> e.state.last_idx, commit_idx |-> e.state.commit_idx,
                  leadership_state |-> role]
        \* Some events show the server after their step, and others before it.
        After(step) == <<[seen |-> shown] @@ step>>
        Before(step) == <<[action |-> "Nothing", seen |-> shown], step>>
        message == [f \in DOMAIN e.packet \ {"contains_new_view"} |-> e.packet[f]]
                   @@ IF "to_node_id" \in DOMAIN e THEN [from |-> i, to |-> e.to_node_id] ELSE [from |-> e.from_node_id, to |-> i]
        Receives(action) ==
            <<[action |-> "Nothing", seen |-> shown]>>
            \o (IF e.packet.term > currentTerm[i] THEN <<[action |-> "UpdateTerm", t |-> e.packet.term, m |-> message]>> ELSE <<>>)
            \o <<[action |-> action, j |-> e.from_node_id, m |-> message]>>
    IN  CASE named = "add_configuration" /\ e.state.last_idx = 0 -> After([action |-> "Nothing"])
          [] named = "become_candidate" -> After([action |-> "Stand"])
          [] named = "become_leader" -> After([action |-> "BecomeLeader"])
          [] named = "become_follower" -> After([action |-> IF state[i] = "Follower" THEN "Nothing" ELSE "StepDown"])
          [] named = "replicate" ->
                Before([action |-> "ClientRequest", v |-> e.globally_committable, seen |-> [last_idx |-> e.seqno, current_view |-> e.view]])
          [] named = "commit" /\ role = "Leader" -> After([action |-> "AdvanceCommitIndex"])
          \* CCF appends entries one by one, but Raft appends them in one step, so the log has
          \* already grown.
          [] named = "commit" -> <<[action |-> "Nothing", seen |-> [f \in DOMAIN shown \ {"last_idx"} |-> shown[f]]]>>
          [] named = "execute_append_entries_sync" ->
                <<[action |-> "Nothing", seen |-> [f \in DOMAIN shown \ {"last_idx", "commit_idx"} |-> shown[f]]]>>
          [] named \in {"send_request_vote", "send_append_entries_response"} -> After([action |-> "Nothing", m |-> message])
          [] named = "send_append_entries" ->
                After([action |-> "SendEntries", j |-> e.to_node_id, prev |-> e.packet.prev_idx, n |-> e.packet.idx - e.packet.prev_idx,
                       sent |-> message])
          [] named \in {"recv_request_vote", "recv_append_entries"} -> Receives("HandleRequest")
          [] named \in {"recv_request_vote_response", "recv_append_entries_response"} -> Receives("HandleResponse")

TraceEventName(x) == x.msg.function

TraceNames(x) == IF "msg" \in DOMAIN x /\ "state" \in DOMAIN x.msg THEN {x.msg.state.node_id} ELSE {}

TraceLines(x) ==
    IF "msg" \notin DOMAIN x \/ "function" \notin DOMAIN x.msg THEN <<>>
    ELSE LET Of(k, step) == [process |-> x.msg.state.node_id] @@ step
         IN  MapSeq(Of, CCFSteps(x.msg.state.node_id, x.msg))

-----------------------------------------------------------------------------
\* Differences from Raft.tla

\* CCF commits only up to a signature. An entry's value tells whether it is a signature.
CCFCommittable(i) == {n \in TraceCommittable(i) : EntryAt(i, n).value}

CCFGiven(line) == [msgs |-> IF "m" \in DOMAIN line THEN {line.m.raft} ELSE {}, machine |-> [j \in Server |-> <<>>], asked |-> <<>>]
=============================================================================
