package raft

type ApplyMsg struct {
	CommandValid, SnapshotValid bool
	CommandIndex, SnapshotIndex int
	Command                     interface{}
	Snapshot                    []byte
}

type Persister struct {
	State, Snapshot        []byte
	SnapshotIndex, Applied int
}

func (p Persister) Copy() *Persister     { return &p }
func (p Persister) ReadSnapshot() []byte { return p.Snapshot }
