// This program lets Lockstep compare go.etcd.io/raft/v3 with spec/raft/RaftEtcd.tla. See spec/raft/etcd.md.
// It describes one node. Lockstep provides the network, which loses, repeats and reorders messages.
package main

import (
	"fmt"
	"slices"

	"go.etcd.io/raft/v3"
	"lockstep"
)

// model holds the constants of a .cfg file.
type model struct {
	Server, InitVoters, InitLearners, Value []string
	Crashable, Unreachable, Ticking, Slow   []string
	Electable                               [][]string
	PreVote, QuorumCheck                    bool
	MaxEntries, MaxIndex                    uint64
	MaxInflight                             int
}

// id numbers the servers from 1, because 0 is raft.None.
func (m *model) id(name string) uint64 {
	return uint64(slices.Index(m.Server, name) + 1)
}

func (m *model) nameOf(id uint64) string {
	if id == raft.None {
		return "Nil"
	}
	return m.Server[id-1]
}

func (m *model) ids(names []string) (ids []uint64) {
	for _, name := range names {
		ids = append(ids, m.id(name))
	}
	return ids
}

// action is an input to a node. Lockstep adds the actions of type Receive.
type action struct {
	Type    string   `json:"type"`
	Values  []string `json:"values,omitempty"`  // Propose
	Peer    string   `json:"peer,omitempty"`    // ReportUnreachable
	Payload []byte   `json:"payload,omitempty"` // Receive
}

// actions lists the inputs within the model's bounds, including those that the node must refuse.
func actions(n *node, m model) (list []action) {
	if n.waiting != nil {
		return nil
	}
	status := n.raw.BasicStatus()
	if term := int(status.GetTerm()); term < len(m.Electable) && slices.Contains(m.Electable[term], n.name) {
		list = append(list, action{Type: "Campaign"})
	}
	// A proposal contains the first value, or the first two, and so on.
	for count := 1; count <= len(m.Value) && uint64(len(n.disk.log())+count) <= m.MaxIndex; count++ {
		list = append(list, action{Type: "Propose", Values: m.Value[:count]})
	}
	// Only leaders tick, because election timeouts are random. Campaign takes their place.
	if status.RaftState == raft.StateLeader && m.QuorumCheck {
		list = append(list, action{Type: "CheckQuorum"})
	}
	if status.RaftState == raft.StateLeader && slices.Contains(m.Ticking, n.name) {
		list = append(list, action{Type: "Tick"})
	}
	for _, peer := range m.Unreachable {
		if peer != n.name {
			list = append(list, action{Type: "ReportUnreachable", Peer: peer})
		}
	}
	if slices.Contains(m.Crashable, n.name) {
		list = append(list, action{Type: "Restart"})
	}
	return list
}

// require reports a finding that the specification's variables cannot show.
func require(ok bool, format string, args ...any) {
	if !ok {
		panic(fmt.Sprintf(format, args...))
	}
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func main() {
	lockstep.Adapter[model, *node, action]{Create: newNode, Act: (*node).act, Read: read, Key: key, Actions: actions}.Serve()
}
