// Connects one node to Lockstep's Raft kit.
package main

import (
	"example.com/raft"
	"example.com/raft/lockstep"
)

type constants struct{ Peers []string }

type action struct {
	Type, From, Command string
	Message             raft.Message
}

type node struct {
	*raft.Raft
	peers []string
}

func start(peers []string, disk raft.Disk, world *lockstep.World) *node {
	send := func(to string, m raft.Message) { world.Send(to, m, nil) }
	return &node{raft.New(world.Node, peers, send, disk), peers}
}

func act(n *node, a action, world *lockstep.World) {
	switch a.Type {
	case "Deliver":
		n.Receive(a.From, a.Message)
	case "Tick":
		n.Timeout()
	case "Submit":
		n.Submit(a.Command)
	case "Restart":
		*n = *start(n.peers, n.Disk, world)
	}
}

func main() {
	lockstep.Adapter[constants, *node, action]{
		Create: func(c constants, world *lockstep.World) *node { return start(c.Peers, raft.Disk{}, world) },
		Act:    act,
		Read: func(n *node) any {
			return map[string]any{"term": n.Term, "role": n.Role, "log": n.Log, "commitIndex": n.CommitIndex, "applied": n.Applied}
		},
	}.Serve()
}
