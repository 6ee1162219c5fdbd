// Connects one node to Lockstep's Raft kit. lockstep/raft.go describes the optional functions.
package main

import (
	"example.com/raft"
	"example.com/raft/lockstep"
)

// create also runs after a crash, when the disk contains only the synced writes.
func create(world *lockstep.RaftWorld) *raft.Raft {
	var disk raft.Disk
	world.Disk.Get("state", &disk)
	save := func(disk raft.Disk) {
		world.Disk.Set("state", disk)
		world.Disk.Sync()
	}
	// For blocking RPCs, use world.Call here, and return the reply from deliver.
	send := func(to string, m raft.Message) { world.Send(to, "", m) }
	return raft.New(world.Node, world.Peers, send, disk, save)
}

func deliver(r *raft.Raft, message lockstep.Message) any {
	var m raft.Message
	message.Decode(&m)
	r.Receive(message.From, m)
	return nil
}

func read(r *raft.Raft) lockstep.RaftState {
	state := lockstep.RaftState{Term: r.Term, Role: r.Role, CommitIndex: r.CommitIndex, Applied: &r.Applied}
	for _, entry := range r.Log {
		state.Log = append(state.Log, lockstep.RaftEntry{Term: entry.Term, Command: entry.Command})
	}
	return state
}

func main() {
	lockstep.Raft[*raft.Raft]{Create: create, Deliver: deliver, Submit: (*raft.Raft).Submit, Read: read}.Serve()
}
