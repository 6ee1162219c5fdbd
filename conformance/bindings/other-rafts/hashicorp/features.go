package main

import (
	"strings"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
	"lockstep"
)

// addFeatures adds storage that pauses and keeps snapshots, and the hooks that the arguments name.
func addFeatures(adapter *lockstep.Raft[*node]) {
	adapter.Create = func(world *lockstep.RaftWorld) *node {
		return start(&store{world: world, logs: map[uint64]raft.Log{}}, world)
	}
	adapter.Restart = func(old *node, world *lockstep.RaftWorld) *node {
		s := *old.store.(*store)
		s.world = world
		return start(&s, world)
	}
	adapter.Read = (*node).readWithFeatures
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

func (n *node) configureFeatures(c *raft.Config) {
	c.Logger, c.ShutdownOnRemove, c.TrailingLogs = logger{hclog.NewNullLogger(), n.transport}, false, 1
}

func (n *node) readWithFeatures() lockstep.RaftState {
	state := n.read()
	if n.State() == raft.Candidate && !n.transport.asksForVotes {
		state.Role = "precandidate"
	}
	for _, server := range n.GetConfiguration().Configuration().Servers {
		state.Members = append(state.Members, string(server.ID))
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
