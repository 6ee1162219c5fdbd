// Connects hashicorp/raft to the Raft kit. The arguments turn features on: fastpath, prevote, reads, transfer, compact and members.
package main

import (
	"encoding/json"
	"io"
	"os"
	"slices"
	"time"

	"github.com/hashicorp/raft"
	"lockstep"
)

var hasFeatures = len(os.Args) > 1

type storage interface {
	raft.LogStore
	raft.StableStore
	raft.SnapshotStore
}

type memory struct {
	*raft.InmemStore
	raft.DiscardSnapshotStore
}

type node struct {
	*raft.Raft
	store       storage
	transport   *transport
	machine     machine
	barrierTerm uint64
}

func start(s storage, world *lockstep.RaftWorld) *node {
	n := &node{store: s, transport: &transport{world: world, rpcs: make(chan raft.RPC)}}
	c := raft.DefaultConfig()
	c.LocalID, c.LogLevel, c.PreVoteDisabled = raft.ServerID(world.Node), "off", !has("prevote")
	c.MaxAppendEntries = 2 // short logs must reach this limit
	if hasFeatures {
		n.configureFeatures(c)
	}
	if !must(raft.HasExistingState(s, s, s)) {
		var all raft.Configuration
		for _, name := range slices.Sorted(slices.Values(append(world.Peers, world.Node))) {
			all.Servers = append(all.Servers, raft.Server{ID: raft.ServerID(name), Address: raft.ServerAddress(name)})
		}
		check(raft.BootstrapCluster(c, s, s, s, n.transport, all))
	}
	n.Raft = must(raft.NewRaft(c, &n.machine, s, s, s, n.transport))
	return n
}

func (n *node) read() lockstep.RaftState {
	state := lockstep.RaftState{Term: int(n.CurrentTerm()), Role: n.State().String(), CommitIndex: int(n.CommitIndex()), Applied: &n.machine.applied}
	for _, snapshot := range must(n.store.List()) {
		state.SnapshotIndex = int(snapshot.Index)
	}
	for index, last := uint64(state.SnapshotIndex+1), must(n.store.LastIndex()); index <= last; index++ {
		var entry raft.Log
		if n.store.GetLog(index, &entry) != nil || entry.Type != raft.LogCommand {
			entry.Data = nil
		}
		state.Log = append(state.Log, lockstep.RaftEntry{Term: int(entry.Term), Command: string(entry.Data)})
	}
	return state
}

// machine is the state machine, and a copy of it is its snapshot.
type machine struct{ applied []string }

func (m *machine) Apply(e *raft.Log) any               { m.applied = append(m.applied, string(e.Data)); return nil }
func (m *machine) Snapshot() (raft.FSMSnapshot, error) { return &machine{slices.Clone(m.applied)}, nil }
func (m *machine) Persist(to raft.SnapshotSink) error  { return json.NewEncoder(to).Encode(m.applied) }
func (m *machine) Restore(from io.ReadCloser) error    { return json.NewDecoder(from).Decode(&m.applied) }
func (m *machine) Release()                            {}

func has(feature string) bool          { return slices.Contains(os.Args, feature) }
func must[T any](value T, err error) T { check(err); return value }

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func main() {
	adapter := lockstep.Raft[*node]{
		Create:       func(world *lockstep.RaftWorld) *node { return start(&memory{InmemStore: raft.NewInmemStore()}, world) },
		Restart:      func(old *node, world *lockstep.RaftWorld) *node { return start(old.store, world) },
		Deliver:      func(n *node, m lockstep.Message) any { return n.transport.deliver(m) },
		Submit:       func(n *node, command string) bool { return n.Apply([]byte(command), 0).Error() == nil },
		Read:         (*node).read,
		Acknowledges: true,
		CallTimeout:  200 * time.Millisecond, // a leader must be able to retry within its lease
	}
	if hasFeatures {
		addFeatures(&adapter)
	}
	adapter.Serve()
}
