---------------------------- MODULE OngaroRenamed ---------------------------
(***************************************************************************)
(* Ongaro's raft.tla with the prefix o on its variables. This is a         *)
(* separate module because SANY rejects substitutions for his constants    *)
(* where Raft.tla has operators with the same names.                       *)
(***************************************************************************)
CONSTANTS Server, Value, Nil

VARIABLES
    oMessages, oElections, oAllLogs, oTerm, oState, oVotedFor, oLog, oCommitIndex,
    oResponded, oGranted, oVoterLog, oNextIndex, oMatchIndex

INSTANCE TheirRaft WITH
    Value <- Value \cup {Nil},
    Follower <- "Follower", Candidate <- "Candidate", Leader <- "Leader",
    RequestVoteRequest <- "RequestVoteRequest", RequestVoteResponse <- "RequestVoteResponse",
    AppendEntriesRequest <- "AppendEntriesRequest",
    AppendEntriesResponse <- "AppendEntriesResponse",
    messages <- oMessages, elections <- oElections, allLogs <- oAllLogs, currentTerm <- oTerm,
    state <- oState, votedFor <- oVotedFor, log <- oLog, commitIndex <- oCommitIndex,
    votesResponded <- oResponded, votesGranted <- oGranted, voterLog <- oVoterLog,
    nextIndex <- oNextIndex, matchIndex <- oMatchIndex
=============================================================================
