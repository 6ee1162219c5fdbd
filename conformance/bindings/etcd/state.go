package main

import (
	"reflect"
	"runtime"
	"slices"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"go.etcd.io/raft/v3/tracker"
	"lockstep"
)

// variables holds a node's entry of each variable of the specification.
type variables struct {
	CurrentTerm  uint64            `json:"currentTerm"`
	VotedFor     string            `json:"votedFor"`
	Log          []entry           `json:"log"`
	State        string            `json:"state"`
	LeaderID     string            `json:"leaderId"`
	VotesGranted []string          `json:"votesGranted"`
	VotesRefused []string          `json:"votesRefused"`
	CommitIndex  uint64            `json:"commitIndex"`
	LastApplied  uint64            `json:"lastApplied"`
	Machine      []string          `json:"machine"`
	NextIndex    map[string]uint64 `json:"nextIndex"`
	MatchIndex   map[string]uint64 `json:"matchIndex"`
	Flow         map[string]flow   `json:"flow"`
}

type flow struct {
	Probing  bool     `json:"probing"`
	Paused   bool     `json:"paused"`
	Inflight []uint64 `json:"inflight"`
	Active   bool     `json:"active"`
}

var roles = map[raft.StateType]string{
	raft.StateFollower: "Follower", raft.StatePreCandidate: "PreCandidate", raft.StateCandidate: "Candidate", raft.StateLeader: "Leader",
}

func read(n *node) any {
	written := n.disk.hardState()
	v := variables{
		CurrentTerm: written.GetTerm(), VotedFor: n.nameOf(written.GetVote()), CommitIndex: written.GetCommit(),
		Log:   specEntries(n.disk.log(), 0),
		State: roles[n.soft.RaftState], LeaderID: n.nameOf(n.soft.Lead),
		LastApplied: n.applied, Machine: n.machine,
		NextIndex: map[string]uint64{}, MatchIndex: map[string]uint64{}, Flow: map[string]flow{},
	}
	progress := n.raw.Status().Progress // empty except on a leader
	for _, name := range n.Server {
		if vote := votes(n.raw).MapIndex(reflect.ValueOf(n.id(name))); vote.IsValid() && vote.Bool() {
			v.VotesGranted = append(v.VotesGranted, name)
		} else if vote.IsValid() {
			v.VotesRefused = append(v.VotesRefused, name)
		}
		v.NextIndex[name], v.MatchIndex[name], v.Flow[name] = 1, 0, flow{Probing: true}
		if p, ok := progress[n.id(name)]; ok && name != n.name {
			require(p.State != tracker.StateSnapshot, "unexpected snapshot for %s", name)
			v.NextIndex[name], v.MatchIndex[name] = p.Next, p.Match
			v.Flow[name] = flow{p.State == tracker.StateProbe, p.MsgAppFlowPaused, inflight(p.Inflights), p.RecentActive && n.QuorumCheck}
		} else if ok {
			// etcd tracks a leader's own log. In Raft.tla, the leader's own nextIndex stays at its no-op.
			require(p.Match == uint64(len(v.Log)), "the leader has stored %d entries, but counts %d", len(v.Log), p.Match)
			v.NextIndex[name] = uint64(slices.IndexFunc(v.Log, func(e entry) bool { return e.Term == v.CurrentTerm }) + 1)
		}
	}
	return v
}

// private reads a field that etcd does not export.
func private(object any, path ...string) reflect.Value {
	value := reflect.ValueOf(object)
	for _, name := range path {
		value = reflect.Indirect(value).FieldByName(name)
	}
	return value
}

// votes is a candidate's tally, a map[uint64]bool.
func votes(raw *raft.RawNode) reflect.Value {
	return private(raw, "raft", "trk", "Votes")
}

// inflight lists the indexes in etcd's ring buffer of unacknowledged requests.
func inflight(ring *tracker.Inflights) (indexes []uint64) {
	start, size := int(private(ring, "start").Int()), int(private(ring, "size").Int())
	for i := range ring.Count() {
		indexes = append(indexes, private(ring, "buffer").Index((start+i)%size).FieldByName("index").Uint())
	}
	return indexes
}

// hashNode ignores which values share memory, because etcd shares only entries, messages and hard states, and never changes them.
var hashNode = lockstep.ValueKey[*node](
	"node.model", "logger", // the same in every state
	"raft.randomizedElectionTimeout", // read only when a follower or candidate ticks, which never happens here
	"raft.electionElapsed",           // otherwise only compared with electionTicks, which it is below between actions
	"raft.tick",                      // a method value, which key adds by name
	"MemoryStorage.callStats",        // counters for etcd's tests
	"impl.MessageState", "sizeCache", // protobuf's caches
)

// key identifies the whole state of a node, including etcd's private fields.
func key(n *node) string {
	return hashNode(n) + runtime.FuncForPC(private(n.raw, "raft", "tick").Pointer()).Name()
}

// view is what the claims in steps.go need to know about a node, at any point of a turn.
type view struct {
	raft.Status
	answers int       // the size of a candidate's tally
	last    *pb.Entry // nil if the log is empty
}

func (n *node) view(unfinished *raft.Ready) view {
	v, log := view{Status: n.raw.Status(), answers: votes(n.raw).Len()}, n.disk.log()
	if unfinished != nil && len(unfinished.Entries) > 0 {
		log = unfinished.Entries
	}
	if len(log) > 0 {
		v.last = log[len(log)-1]
	}
	return v
}
