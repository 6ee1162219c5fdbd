// Connects etcd's raft to the Raft kit. The arguments turn features on: prevote, checkquorum and compact.
package main

import (
	"io"
	"log"
	"math"
	"os"
	"slices"
	"strconv"
	"strings"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"lockstep"
)

type constants struct{ Peers []string }

type action struct {
	Type, Command string
	Message       *pb.Message
}

type node struct {
	*raft.RawNode
	disk    *raft.MemoryStorage
	members *pb.ConfState
	applied []string // one command for each entry, which is empty for a no-op
}

func create(c constants, world *lockstep.World) *node {
	n := &node{disk: raft.NewMemoryStorage(), members: &pb.ConfState{}}
	for _, name := range append(c.Peers, world.Node) {
		n.members.Voters = append(n.members.Voters, id(name))
	}
	check(n.disk.ApplySnapshot(&pb.Snapshot{Metadata: &pb.SnapshotMetadata{ConfState: n.members}}))
	n.act(action{Type: "Restart"}, world)
	return n
}

func (n *node) act(a action, world *lockstep.World) {
	switch a.Type {
	case "Deliver":
		check(n.Step(a.Message))
	case "Tick":
		n.Tick()
	case "Submit":
		check(n.Propose([]byte(a.Command)))
	case "Restart":
		n.applied = n.applied[:must(n.disk.FirstIndex())-1]
		n.RawNode = must(raft.NewRawNode(&raft.Config{
			ID: id(world.Node), Storage: n.disk, HeartbeatTick: 1, ElectionTick: 3, MaxInflightMsgs: 256,
			MaxSizePerMsg: 1, // one entry per message, so that old entries can arrive without the leader's no-op
			PreVote:       has("prevote"), CheckQuorum: has("checkquorum"),
		}))
	}
	for n.HasReady() {
		n.handle(n.Ready(), world)
	}
	if index := uint64(len(n.applied)); has("compact") && index > must(n.disk.FirstIndex()) {
		must(n.disk.CreateSnapshot(index, n.members, []byte(strings.Join(n.applied, ","))))
		check(n.disk.Compact(index))
	}
}

func (n *node) handle(ready raft.Ready, world *lockstep.World) {
	if !raft.IsEmptySnap(ready.Snapshot) {
		check(n.disk.ApplySnapshot(ready.Snapshot))
		n.applied = strings.Split(string(ready.Snapshot.Data), ",")
	}
	check(n.disk.Append(ready.Entries))
	if !raft.IsEmptyHardState(ready.HardState) {
		check(n.disk.SetHardState(ready.HardState))
	}
	for _, entry := range ready.CommittedEntries {
		n.applied = append(n.applied, string(entry.Data))
	}
	n.Advance(ready)
	for _, m := range ready.Messages {
		world.Send("n"+strconv.FormatUint(m.GetTo(), 10), m, nil)
		if m.GetType() == pb.MsgSnap { // without a report, the leader would wait for ever for a lost snapshot
			n.ReportSnapshot(m.GetTo(), raft.SnapshotFinish)
		}
	}
}

func (n *node) read() any {
	first, status, entries := must(n.disk.FirstIndex()), n.BasicStatus(), []any{}
	if last := must(n.disk.LastIndex()); last >= first {
		for _, entry := range must(n.disk.Entries(first, last+1, math.MaxUint64)) {
			entries = append(entries, map[string]any{"term": entry.GetTerm(), "command": string(entry.Data)})
		}
	}
	return map[string]any{"term": status.GetTerm(), "role": status.RaftState, "commitIndex": status.GetCommit(),
		"snapshotIndex": first - 1, "log": entries, "applied": n.applied}
}

func id(name string) uint64            { return must(strconv.ParseUint(name[1:], 10, 64)) }
func has(feature string) bool          { return slices.Contains(os.Args, feature) }
func must[T any](value T, err error) T { check(err); return value }

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func main() {
	raft.SetLogger(&raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)})
	lockstep.Adapter[constants, *node, action]{Create: create, Act: (*node).act, Read: (*node).read}.Serve()
}
