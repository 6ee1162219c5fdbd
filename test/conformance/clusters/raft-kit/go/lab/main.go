// A Raft in the style of a university lab: it polls, makes blocking calls, and persists under its mutex. Each argument plants a bug.
package main

import (
	"os"
	"slices"

	"lockstep"
)

func has(bug string) bool { return slices.Contains(os.Args, bug) }

func main() {
	lockstep.Raft[*Raft]{
		Create:       start,
		Deliver:      func(r *Raft, m lockstep.Message) any { return m.Dispatch(r) },
		Submit:       (*Raft).submit,
		Acknowledges: true,
		Read: func(r *Raft) lockstep.RaftState {
			r.Lock()
			defer r.Unlock()
			return lockstep.RaftState{Term: r.Term, Role: r.role, Log: r.Log, CommitIndex: r.commit, Applied: &r.applied}
		},
	}.Serve()
}
