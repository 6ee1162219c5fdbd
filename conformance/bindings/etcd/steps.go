package main

import (
	"fmt"
	"slices"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"go.etcd.io/raft/v3/tracker"
)

// step is an action of RaftEtcd.tla with its parameters.
type step struct {
	Type string `json:"type"`
	I    string `json:"i"`
	J    string `json:"j,omitempty"`
	T    uint64 `json:"t,omitempty"`
	N    uint64 `json:"n,omitempty"`
	V    string `json:"v,omitempty"`
}

// turn reports the steps that one input stands for, one Ready at a time. Lockstep verifies that the steps lead to the node's new
// state and messages. It also verifies that each owed step is then disabled or changes nothing, so a node cannot pass by doing less.
type turn struct {
	*node
	ready         *raft.Ready // nil if etcd has nothing to do
	sent          []*pb.Message
	before, after view // the node at the previous Ready and at this one
	owed          []any
}

func (t *turn) takeReady() {
	t.ready, t.sent = nil, nil
	if t.raw.HasReady() {
		t.ready = new(t.raw.Ready())
		t.sent = t.ready.Messages
	}
	t.before, t.after = t.after, t.view(t.ready)
}

func (t *turn) step(name, peer string) step {
	return step{Type: name, I: t.name, J: peer}
}

// expect claims a step if the node has reacted. Otherwise the node owes the step, so the specification must disable it.
func (t *turn) expect(s step, reacted bool) {
	if reacted {
		t.world.Took(s)
	} else {
		t.owed = append(t.owed, s)
	}
}

// must claims a step and also owes it, which shows that the node has handled this very message. Repeating the step must change nothing.
func (t *turn) must(s step) {
	t.world.Took(s)
	t.owed = append(t.owed, s)
}

func (t *turn) hasSent(kind pb.MessageType, peer string) bool {
	return slices.ContainsFunc(t.sent, func(m *pb.Message) bool { return m.GetType() == kind && m.GetTo() == t.id(peer) })
}

func (t *turn) peers() []string {
	return slices.DeleteFunc(slices.Clone(t.Server), func(name string) bool { return name == t.name })
}

// explainInput reports the steps that the input calls for.
func (t *turn) explainInput(a action) {
	switch a.Type {
	case "Receive":
		t.explainMessage(unmarshal(a.Payload))
	case "Campaign":
		t.expect(t.step("RaftTimeout", ""), t.ready != nil)
		if t.after.RaftState == raft.StatePreCandidate && len(t.InitVoters) > 1 {
			t.owed = append(t.owed, t.step("RaftTimeout", "")) // a repeated PreVote may change nothing but the tally
		}
	case "Propose":
		for _, value := range a.Values {
			t.expect(step{Type: "RaftClientRequest", I: t.name, V: value}, t.ready != nil)
		}
		t.oweRequests(t.peers()...)
	case "CheckQuorum":
		if t.after.RaftState != raft.StateLeader {
			t.world.Took(t.step("RaftLoseQuorum", ""))
			return
		}
		t.must(t.step("KeepQuorum", ""))
		fallthrough
	case "Tick":
		for _, peer := range t.peers() {
			t.expect(t.step("SendHeartbeat", peer), t.hasSent(pb.MsgHeartbeat, peer))
		}
	case "ReportUnreachable":
		t.expect(t.step("ReportUnreachable", a.Peer), t.hasChanged(a.Peer))
	case "Restart":
		if commit := t.disk.synced.GetCommit(); commit > 0 {
			t.world.Took(step{Type: "RestartWithCommitIndex", I: t.name, N: commit})
		} else {
			t.world.Took(t.step("RaftRestart", ""))
		}
	}
}

func (t *turn) explainMessage(m *pb.Message) {
	from := t.nameOf(m.GetFrom())
	if t.QuorumCheck && t.before.Lead != raft.None && m.GetTerm() > t.before.GetTerm() && (m.GetType() == pb.MsgVote || m.GetType() == pb.MsgPreVote) {
		return
	}
	if m.GetTerm() > t.before.GetTerm() && !isForNextTerm(m) {
		t.must(step{Type: "RaftUpdateTerm", I: t.name, T: m.GetTerm()})
		// The rest of the message is handled by a follower that has neither a vote nor a leader.
		t.before.HardState = &pb.HardState{Term: m.Term, Commit: t.before.Commit}
		t.before.SoftState, t.before.Progress, t.before.answers = raft.SoftState{}, nil, 0
	}
	if m.GetTerm() < t.before.GetTerm() && m.GetType() != pb.MsgPreVote {
		if (t.PreVote || t.QuorumCheck) && (m.GetType() == pb.MsgApp || m.GetType() == pb.MsgHeartbeat) {
			t.must(t.step("AnswerOldLeader", from))
		}
		return
	}
	switch m.GetType() {
	case pb.MsgVote:
		t.must(t.step(t.voteStep(m), from))
	case pb.MsgPreVote:
		t.must(t.step(t.preVoteStep(m), from))
	case pb.MsgVoteResp, pb.MsgPreVoteResp:
		t.expect(t.step(t.tallyStep(m), from), t.after.answers != t.before.answers || t.after.RaftState != t.before.RaftState)
		if t.after.RaftState == raft.StateFollower && t.before.RaftState != raft.StateFollower {
			t.world.Took(t.step("StepDown", ""))
		}
	case pb.MsgApp:
		t.must(t.step(t.appendStep(m), from))
	case pb.MsgAppResp:
		t.explainReply(m, from)
	case pb.MsgHeartbeat:
		t.must(t.step("HandleHeartbeatRequest", from))
	case pb.MsgHeartbeatResp:
		t.expect(t.step("HandleHeartbeatResponse", from), t.hasChanged(from) || t.hasSent(pb.MsgApp, from))
		if p := t.before.Progress[m.GetFrom()]; p.Match < t.before.last.GetIndex() || p.State == tracker.StateProbe {
			t.oweRequests(from)
		}
	default:
		panic(fmt.Sprintf("unexpected message {%v}", m))
	}
}

// The next four functions choose between an action of Raft.tla and a deviation, by the deviation's guard.

func (t *turn) voteStep(m *pb.Message) string {
	if t.before.GetVote() == raft.None && t.before.Lead != raft.None && t.isUpToDate(m) {
		return "RefuseVote"
	}
	return "RaftHandleRequestVoteRequest"
}

func (t *turn) preVoteStep(m *pb.Message) string {
	term, vote, leader := t.before.GetTerm(), t.before.GetVote(), t.before.Lead
	mayVote := vote == m.GetFrom() || vote == raft.None && leader == raft.None
	switch {
	case specTerm(m) > term:
		return "AnswerLaterPreVote"
	case t.isUpToDate(m) && (specTerm(m) == term && leader != raft.None || specTerm(m)+1 == term && mayVote):
		return "GrantPreVote"
	}
	return "RaftHandleRequestPreVoteRequest"
}

func (t *turn) tallyStep(m *pb.Message) string {
	switch {
	case m.GetReject():
		return "CountRefusal"
	case m.GetType() == pb.MsgVoteResp:
		return "RaftHandleRequestVoteResponse"
	case specTerm(m) < t.before.GetTerm():
		return "CountOldPreVote"
	}
	return "RaftHandleRequestPreVoteResponse"
}

func (t *turn) appendStep(m *pb.Message) string {
	commit := t.before.GetCommit()
	switch {
	case m.GetIndex() < commit && m.GetIndex()+uint64(len(m.Entries)) != commit:
		return "AnswerWithCommitIndex"
	case slices.ContainsFunc(t.sent, (*pb.Message).GetReject):
		return "RejectWithTerm"
	}
	return "RaftHandleAppendEntriesRequest"
}

func (t *turn) isUpToDate(m *pb.Message) bool {
	last := t.before.last
	return m.GetLogTerm() > last.GetTerm() || m.GetLogTerm() == last.GetTerm() && m.GetIndex() >= last.GetIndex()
}

// explainReply reports how a leader handles an AppendEntries response.
func (t *turn) explainReply(m *pb.Message, from string) {
	if t.before.RaftState != raft.StateLeader {
		return
	}
	old, now := t.before.Progress[m.GetFrom()], t.after.Progress[m.GetFrom()]
	switch {
	case isStale(m, old):
		t.must(t.step("RaftHandleStaleResponse", from))
		return
	case m.GetReject() && !t.hasChanged(from) && !t.hasSent(pb.MsgApp, from):
		t.owed = append(t.owed, t.step("BackOff", from), t.step("RaftHandleAppendEntriesResponse", from))
	case m.GetReject() && now.Next != raftNextIndex(m, old):
		t.world.Took(t.step("BackOff", from))
	case m.GetReject():
		t.world.Took(t.step("RaftHandleAppendEntriesResponse", from))
	case old.State == tracker.StateProbe && m.GetIndex()+1 < old.Next:
		t.must(t.step("RewindOnSuccess", from))
	default:
		t.must(t.step("RaftHandleAppendEntriesResponse", from))
	}
	if m.GetReject() {
		t.oweRequests(from)
	}
	// The leader sends the entries and the commit index that the follower lacks, until flow control stops it.
	if now.Next <= t.after.last.GetIndex() && !now.Inflights.Full() || now.CanBumpCommit(t.after.GetCommit()) {
		t.oweRequest(from)
	}
}

// isStale is IsStale of RaftEtcd.tla.
func isStale(m *pb.Message, p tracker.Progress) bool {
	switch {
	case p.State != tracker.StateProbe:
		return m.GetIndex() <= p.Match
	case m.GetReject():
		return m.GetIndex() != p.Next-1
	}
	return m.GetIndex() < p.Match
}

// raftNextIndex is RaftNextIndex of RaftEtcd.tla, for a rejection.
func raftNextIndex(m *pb.Message, p tracker.Progress) uint64 {
	if prev := m.GetIndex(); p.Match > 0 && p.Match < prev && prev < p.Next || p.Match == 0 && prev == p.Next-1 {
		return max(m.GetRejectHint(), p.Match) + 1
	}
	return p.Next
}

// hasChanged is true if a leader's record of the follower has changed.
func (t *turn) hasChanged(peer string) bool {
	old, now := t.before.Progress[t.id(peer)], t.after.Progress[t.id(peer)]
	return old.State != now.State || old.Match != now.Match || old.Next != now.Next ||
		old.MsgAppFlowPaused != now.MsgAppFlowPaused || old.RecentActive != now.RecentActive
}

// explainEffects reports the steps that etcd takes by itself after an input.
func (t *turn) explainEffects() {
	was, is := t.before, t.after
	switch {
	case was.RaftState == raft.StatePreCandidate && is.RaftState == raft.StateCandidate:
		t.world.Took(t.step("RaftBecomeCandidate", ""))
	case was.RaftState != raft.StateLeader && is.RaftState == raft.StateLeader:
		t.world.Took(t.step("RaftBecomeLeader", ""))
		t.oweRequests(t.peers()...)
	case is.RaftState == raft.StateLeader && is.GetCommit() != was.GetCommit():
		t.world.Took(t.step("RaftAdvanceCommitIndex", ""))
		t.oweRequests(t.peers()...)
	}
	for _, m := range t.sent {
		if m.GetType() == pb.MsgApp {
			t.world.Took(t.step(t.requestStep(m.GetTo(), len(m.Entries) > 0), t.nameOf(m.GetTo())))
		}
	}
}

func (t *turn) requestStep(to uint64, hasEntries bool) string {
	switch p := t.after.Progress[to]; {
	case hasEntries && p.State == tracker.StateProbe && p.Match > 0:
		return "ProbeAgain"
	case hasEntries && p.State == tracker.StateReplicate && p.Match == 0:
		return "PipelineEarly"
	}
	return "RaftAppendEntries"
}

// oweRequests makes a leader owe a request to each of these followers that has not just been sent one.
func (t *turn) oweRequests(peers ...string) {
	for _, peer := range peers {
		if t.after.RaftState == raft.StateLeader && !t.hasSent(pb.MsgApp, peer) {
			t.oweRequest(peer)
		}
	}
}

func (t *turn) oweRequest(peer string) {
	t.owed = append(t.owed, t.step("RaftAppendEntries", peer), t.step("ProbeAgain", peer), t.step("PipelineEarly", peer))
}

// atOnce lists the steps that a node must take as soon as they are enabled, because no later input triggers them.
var atOnce = map[raft.StateType][]string{
	raft.StateFollower:     {"RaftApply"},
	raft.StatePreCandidate: {"RaftApply", "StepDown", "RaftBecomeCandidate"},
	raft.StateCandidate:    {"RaftApply", "StepDown", "RaftBecomeLeader"},
	raft.StateLeader:       {"RaftApply", "RaftAdvanceCommitIndex"},
}

func (t *turn) oweTheRest() {
	for _, name := range atOnce[t.after.RaftState] {
		t.owed = append(t.owed, t.step(name, ""))
	}
}
