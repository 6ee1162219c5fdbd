package main

import (
	"errors"
	"io"
	"log"
	"slices"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"lockstep"
)

// node is an application that uses a RawNode as etcd's documentation prescribes.
type node struct {
	*model
	world *lockstep.World
	name  string
	raw   *raft.RawNode
	disk  disk

	soft    raft.SoftState // as the last Ready reported it
	applied uint64
	machine []string // the values that were applied
	waiting *action  // on a slow node, an input that waits for the next message
}

// electionTicks is more than the ticks on any path, so only the action CheckQuorum lets an election timeout pass.
const electionTicks = 1000

// silent discards etcd's log. It does not even format the frequent lines, which would take a tenth of the time.
type silent struct{ raft.Logger }

func (silent) Infof(string, ...any) {}

var logger = silent{&raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)}}

func newNode(m model, world *lockstep.World) *node {
	n := &node{model: &m, world: world, name: world.Node}
	n.disk = newDisk(&pb.ConfState{Voters: m.ids(m.InitVoters), Learners: m.ids(m.InitLearners)})
	n.start()
	return n
}

func (n *node) start() {
	raw, err := raft.NewRawNode(&raft.Config{
		ID:            n.id(n.name),
		Storage:       n.disk.MemoryStorage,
		PreVote:       n.PreVote,
		CheckQuorum:   n.QuorumCheck,
		HeartbeatTick: 1,
		ElectionTick:  electionTicks,
		// A no-op takes 4 bytes and a value such as v1 takes 8, so at most MaxEntries fit into a request.
		MaxSizePerMsg:             4*n.MaxEntries + 3,
		MaxInflightMsgs:           n.MaxInflight,
		DisableProposalForwarding: true,
		Logger:                    logger,
	})
	check(err)
	n.raw, n.soft, n.applied, n.machine = raw, raft.SoftState{}, 0, nil
}

// act handles an input and all the work that follows from it.
func (n *node) act(a action, _ *lockstep.World) {
	n.world.Took()
	switch waiting := n.waiting; {
	case waiting != nil:
		// A slow node gives etcd the next message before it has stored the entries of an input. That exercises etcd's unstable log.
		n.waiting = nil
		n.complete(n.begin(a, n.begin(*waiting, nil).ready))
	case slices.Contains(n.Slow, n.name) && n.addsEntries(a):
		n.waiting = &a
	default:
		n.complete(n.begin(a, nil))
	}
}

func (n *node) addsEntries(a action) bool {
	return a.Type == "Propose" && n.soft.RaftState == raft.StateLeader || a.Type == "Receive" && len(unmarshal(a.Payload).Entries) > 0
}

// begin gives etcd an input and takes the first Ready. The Ready of an earlier input may still be unfinished.
func (n *node) begin(a action, unfinished *raft.Ready) *turn {
	t := &turn{node: n, after: n.view(unfinished)}
	n.call(a)
	if unfinished != nil {
		n.finish(unfinished)
	}
	t.takeReady()
	t.explainInput(a)
	t.explainEffects()
	return t
}

// complete handles each Ready until etcd has nothing left to do.
func (n *node) complete(t *turn) {
	for count := 0; t.ready != nil; count++ {
		require(count < 100, "etcd returns one Ready after another, without end")
		n.finish(t.ready)
		t.takeReady()
		t.explainEffects()
	}
	t.oweTheRest()
	n.world.Owes(t.owed...)

	// The variables are read from what Ready has reported, so etcd must have kept nothing back.
	status, written := t.after, n.disk.hardState()
	require(status.SoftState == n.soft, "etcd is in state %v, but Ready reported %v", status.SoftState, n.soft)
	require(status.GetTerm() == written.GetTerm() && status.GetVote() == written.GetVote() && status.GetCommit() == written.GetCommit(),
		"etcd has the hard state {%v}, but Ready reported {%v}", status.HardState, written)
	require(private(n.raw, "raft", "raftLog", "unstable", "entries").Len() == 0, "etcd still has unstable entries after Advance")
}

// finish stores a Ready, sends its messages, and applies its committed entries.
func (n *node) finish(rd *raft.Ready) {
	require(raft.IsEmptySnap(rd.Snapshot) && len(rd.ReadStates) == 0, "unexpected snapshot or read in Ready")
	n.disk.write(rd)
	if rd.SoftState != nil {
		n.soft = *rd.SoftState
	}
	for _, m := range rd.Messages {
		require(m.GetFrom() == n.id(n.name) && m.GetTo() != m.GetFrom(), "wrong sender or receiver in {%v}", m)
		n.world.Send(n.nameOf(m.GetTo()), n.specMessage(m), marshal(m))
	}
	for _, entry := range rd.CommittedEntries {
		n.apply(entry)
	}
	n.raw.Advance(*rd)
}

func (n *node) apply(entry *pb.Entry) {
	n.applied++
	stored := n.disk.log()
	require(n.applied <= uint64(len(stored)) && specEntry(entry, n.applied) == specEntry(stored[n.applied-1], n.applied),
		"the committed entry {%v} is not in the log", entry)
	if len(entry.Data) > 0 {
		n.machine = append(n.machine, string(entry.Data))
	}
	n.world.Took(step{Type: "RaftApply", I: n.name})
}

func (n *node) call(a action) {
	switch a.Type {
	case "Receive":
		check(n.raw.Step(unmarshal(a.Payload)))
	case "Campaign":
		check(n.raw.Campaign())
	case "Propose":
		if err := n.propose(a.Values); !errors.Is(err, raft.ErrProposalDropped) {
			check(err)
		}
	case "Tick":
		n.raw.Tick()
	case "CheckQuorum":
		for range electionTicks {
			n.raw.TickQuiesced()
		}
		n.raw.Tick()
	case "ReportUnreachable":
		n.raw.ReportUnreachable(n.id(a.Peer))
	case "Restart":
		n.disk.crash()
		n.start()
	default:
		panic("unknown action " + a.Type)
	}
}

func (n *node) propose(values []string) error {
	if len(values) == 1 {
		return n.raw.Propose([]byte(values[0]))
	}
	m := &pb.Message{Type: pb.MsgProp.Enum(), From: new(n.id(n.name))}
	for _, value := range values {
		m.Entries = append(m.Entries, &pb.Entry{Data: []byte(value)})
	}
	return n.raw.Step(m)
}
