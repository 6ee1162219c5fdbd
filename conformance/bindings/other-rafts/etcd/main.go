// Connects etcd's raft to the Raft kit. The arguments turn features on: prevote, checkquorum, compact and hooks.
package main

import (
	"errors"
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
	Type, Command, ID, To, Change, Member string
	Message                               *pb.Message
}

type node struct {
	*raft.RawNode
	disk    *raft.MemoryStorage
	members *pb.ConfState
	applied []string // one command for each entry, which is empty for a no-op
	clients clients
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
	n.clients.answers = nil
	switch a.Type {
	case "Deliver":
		checkUnlessRefused(n.Step(a.Message))
	case "Tick":
		n.Tick()
	case "Submit":
		n.clients.commands = append(n.clients.commands, a.Command)
		checkUnlessRefused(n.Propose([]byte(a.Command)))
	case "Query":
		n.clients.queries = append(n.clients.queries, a.ID)
		n.ReadIndex([]byte(a.ID))
	case "Transfer":
		n.TransferLeader(id(a.To))
	case "Compact":
		n.compact()
	case "Reconfigure":
		n.reconfigure(a.Change, a.Member)
	case "Restart":
		snapshot := must(n.disk.Snapshot()).Metadata
		n.applied, n.members, n.clients = n.applied[:snapshot.GetIndex()], snapshot.ConfState, clients{}
		n.RawNode = must(raft.NewRawNode(&raft.Config{
			ID: id(world.Node), Storage: n.disk, HeartbeatTick: 1, ElectionTick: 3, MaxInflightMsgs: 256,
			MaxSizePerMsg: 1, // one entry per message, so that old entries can arrive without the leader's no-op
			PreVote:       has("prevote"), CheckQuorum: has("checkquorum"), StepDownOnRemoval: true, Applied: snapshot.GetIndex(),
		}))
	}
	for n.HasReady() {
		n.handle(n.Ready(), world)
	}
	n.clients.answer(n.applied)
	if has("compact") && uint64(len(n.applied)) > must(n.disk.FirstIndex()) {
		n.compact()
	}
}

func (n *node) snapshot() {
	if index := uint64(len(n.applied)); index > must(n.disk.Snapshot()).Metadata.GetIndex() {
		must(n.disk.CreateSnapshot(index, n.members, []byte(strings.Join(n.applied, ","))))
	}
}

func (n *node) compact() {
	if index := uint64(len(n.applied)); index >= must(n.disk.FirstIndex()) {
		n.snapshot()
		check(n.disk.Compact(index))
	}
}

func (n *node) handle(ready raft.Ready, world *lockstep.World) {
	if !raft.IsEmptySnap(ready.Snapshot) {
		check(n.disk.ApplySnapshot(ready.Snapshot))
		n.applied = strings.Split(string(ready.Snapshot.Data), ",")
		n.members = ready.Snapshot.Metadata.ConfState
	}
	check(n.disk.Append(ready.Entries))
	if !raft.IsEmptyHardState(ready.HardState) {
		check(n.disk.SetHardState(ready.HardState))
	}
	for _, entry := range ready.CommittedEntries {
		n.applied = append(n.applied, command(entry))
		if entry.GetType() == pb.EntryConfChangeV2 {
			n.changeMembers(entry)
		}
	}
	n.clients.reads = append(n.clients.reads, ready.ReadStates...)
	n.Advance(ready)
	for _, m := range ready.Messages {
		world.Send(name(m.GetTo()), m, nil)
		if m.GetType() == pb.MsgSnap { // without a report, the leader would wait for ever for a lost snapshot
			n.ReportSnapshot(m.GetTo(), raft.SnapshotFinish)
		}
	}
}

func (n *node) read() any {
	first, status, entries := must(n.disk.FirstIndex()), n.BasicStatus(), []any{}
	if last := must(n.disk.LastIndex()); last >= first {
		for _, entry := range must(n.disk.Entries(first, last+1, math.MaxUint64)) {
			entries = append(entries, map[string]any{"term": entry.GetTerm(), "command": command(entry)})
		}
	}
	state := map[string]any{"term": status.GetTerm(), "role": status.RaftState, "commitIndex": status.GetCommit(),
		"snapshotIndex": first - 1, "log": entries, "applied": n.applied}
	if has("hooks") {
		n.reportHooks(state)
	}
	return state
}

func command(entry *pb.Entry) string {
	if entry.GetType() != pb.EntryNormal {
		return ""
	}
	return string(entry.Data)
}

func name(id uint64) string            { return "n" + strconv.FormatUint(id, 10) }
func id(name string) uint64            { return must(strconv.ParseUint(name[1:], 10, 64)) }
func has(feature string) bool          { return slices.Contains(os.Args, feature) }
func must[T any](value T, err error) T { check(err); return value }

func check(err error) {
	if err != nil {
		panic(err)
	}
}

// With hooks, a proposal may find no leader, and a reply may come from a removed node.
func checkUnlessRefused(err error) {
	if !has("hooks") || !(errors.Is(err, raft.ErrProposalDropped) || errors.Is(err, raft.ErrStepPeerNotFound)) {
		check(err)
	}
}

func main() {
	raft.SetLogger(&raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)})
	lockstep.Adapter[constants, *node, action]{Create: create, Act: (*node).act, Read: (*node).read}.Serve()
}
