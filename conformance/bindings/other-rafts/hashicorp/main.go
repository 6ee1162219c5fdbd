// Connects hashicorp/raft to the Raft kit. The arguments turn features on: fastpath, prevote, reads, transfer, compact and members.
package main

import (
	"os"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
	"lockstep"
)

type node struct {
	*raft.Raft
	store       *store
	transport   *transport
	machine     machine
	barrierTerm uint64
}

// logger pauses when the role changes, because writing a line takes time too.
type logger struct {
	hclog.Logger
	transport *transport
}

func (l logger) Info(text string, _ ...any) {
	if strings.HasPrefix(text, "entering") {
		l.transport.asksForVotes = false
		l.transport.world.Pause()
	}
}

func start(s store, world *lockstep.RaftWorld) *node {
	s.world = world
	n := &node{store: &s, transport: &transport{world: world, rpcs: make(chan raft.RPC)}}
	c := raft.DefaultConfig()
	c.LocalID, c.Logger = raft.ServerID(world.Node), logger{hclog.NewNullLogger(), n.transport}
	c.PreVoteDisabled, c.ShutdownOnRemove = !has("prevote"), false
	c.MaxAppendEntries, c.TrailingLogs = 2, 1 // short logs must reach these limits
	if s.logs == nil {
		s.logs = map[uint64]raft.Log{}
		var all raft.Configuration
		for _, name := range slices.Sorted(slices.Values(append(world.Peers, world.Node))) {
			all.Servers = append(all.Servers, raft.Server{ID: raft.ServerID(name), Address: raft.ServerAddress(name)})
		}
		check(raft.BootstrapCluster(c, &s, &s, &s, n.transport, all))
	}
	n.Raft = must(raft.NewRaft(c, &n.machine, &s, &s, &s, n.transport))
	return n
}

func (n *node) read() lockstep.RaftState {
	state := lockstep.RaftState{Term: int(n.CurrentTerm()), Role: n.State().String(), CommitIndex: int(n.CommitIndex()), Applied: &n.machine.applied}
	if n.State() == raft.Candidate && !n.transport.asksForVotes {
		state.Role = "precandidate"
	}
	for _, snapshot := range must(n.store.List()) {
		state.SnapshotIndex = int(snapshot.Index)
	}
	for index, last := uint64(state.SnapshotIndex+1), must(n.store.LastIndex()); index <= last; index++ {
		entry := n.store.logs[index]
		if entry.Type != raft.LogCommand {
			entry.Data = nil
		}
		state.Log = append(state.Log, lockstep.RaftEntry{Term: int(entry.Term), Command: string(entry.Data)})
	}
	if has("members") {
		for _, server := range n.GetConfiguration().Configuration().Servers {
			state.Members = append(state.Members, string(server.ID))
		}
	}
	return state
}

// query waits for one barrier in each term. After that, it relies on VerifyLeader.
func (n *node) query() (string, bool) {
	term := n.CurrentTerm()
	if n.barrierTerm != term && n.Barrier(0).Error() != nil {
		return "", false
	}
	n.barrierTerm = term
	ok := n.VerifyLeader().Error() == nil && n.CurrentTerm() == term
	return append([]string{""}, n.machine.applied...)[len(n.machine.applied)], ok
}

func (n *node) reconfigure(r lockstep.Reconfiguration) {
	if r.Change == "add" {
		n.AddVoter(raft.ServerID(r.Member), raft.ServerAddress(r.Member), 0, time.Nanosecond)
	} else {
		n.RemoveServer(raft.ServerID(r.Member), 0, time.Nanosecond)
	}
}

func has(feature string) bool          { return slices.Contains(os.Args, feature) }
func must[T any](value T, err error) T { check(err); return value }

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func main() {
	adapter := lockstep.Raft[*node]{
		Create:       func(world *lockstep.RaftWorld) *node { return start(store{}, world) },
		Restart:      func(old *node, world *lockstep.RaftWorld) *node { return start(*old.store, world) },
		Deliver:      func(n *node, m lockstep.Message) any { return n.transport.deliver(m) },
		Submit:       func(n *node, command string) bool { return n.Apply([]byte(command), 0).Error() == nil },
		Read:         (*node).read,
		Acknowledges: true,
		CallTimeout:  200 * time.Millisecond, // a leader must be able to retry within its lease
	}
	if has("reads") {
		adapter.Query = (*node).query
	}
	if has("transfer") {
		adapter.Transfer = func(n *node, to string) { n.LeadershipTransferToServer(raft.ServerID(to), raft.ServerAddress(to)) }
	}
	if has("compact") {
		adapter.Compact = func(n *node) { n.Snapshot() }
	}
	if has("members") {
		adapter.Reconfigure = (*node).reconfigure
	}
	adapter.Serve()
}
