// Answers to clients and changes of members, which the argument "hooks" announces to the kit.
package main

import (
	"cmp"
	"slices"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"
)

// clients holds the open requests of one node. A restart loses them.
type clients struct {
	commands, queries []string
	reads             []raft.ReadState
	answers           []map[string]string // of the current step
}

// answer acknowledges the applied commands, and answers each query whose read index is applied.
func (c *clients) answer(applied []string) {
	last := ""
	for _, command := range applied {
		last = cmp.Or(command, last)
		if remove(&c.commands, command) {
			c.answers = append(c.answers, map[string]string{"id": command})
		}
	}
	for _, read := range c.reads {
		if query := string(read.RequestCtx); read.Index <= uint64(len(applied)) && remove(&c.queries, query) {
			c.answers = append(c.answers, map[string]string{"id": query, "value": last})
		}
	}
}

func remove(list *[]string, item string) bool {
	index := slices.Index(*list, item)
	if index >= 0 {
		*list = slices.Delete(*list, index, index+1)
	}
	return index >= 0
}

func (n *node) reconfigure(change, member string) {
	kind, transition := pb.ConfChangeAddNode, pb.ConfChangeTransitionAuto
	if change == "remove" {
		kind = pb.ConfChangeRemoveNode
	}
	if id(member)%2 == 0 { // the library has two algorithms, and this tests both
		transition = pb.ConfChangeTransitionJointImplicit
	}
	changes := []*pb.ConfChangeSingle{{Type: &kind, NodeId: new(id(member))}}
	checkUnlessRefused(n.ProposeConfChange(&pb.ConfChangeV2{Transition: &transition, Changes: changes}))
}

func (n *node) changeMembers(entry *pb.Entry) {
	change := &pb.ConfChangeV2{}
	check(proto.Unmarshal(entry.Data, change))
	n.members = n.ApplyConfChange(change)
	n.snapshot() // a new member would reject an older snapshot that does not list it
}

func (n *node) reportHooks(state map[string]any) {
	supports := []string{"acknowledges", "query", "transfer", "compact", "reconfigure"}
	state["kit"] = map[string]any{"supports": supports, "answers": n.clients.answers}
	state["members"] = names(n.members.Voters)
	if len(n.members.VotersOutgoing) > 0 {
		state["oldMembers"] = names(n.members.VotersOutgoing)
	}
}

func names(ids []uint64) (list []string) {
	for _, id := range ids {
		list = append(list, name(id))
	}
	slices.Sort(list)
	return list
}
