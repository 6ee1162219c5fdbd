package main

import (
	"math"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
)

// disk is a node's storage. It syncs only when etcd asks for that, and a crash loses the later writes.
type disk struct {
	*raft.MemoryStorage
	synced *pb.HardState
}

func newDisk(members *pb.ConfState) disk {
	storage := raft.NewMemoryStorage()
	check(storage.ApplySnapshot(&pb.Snapshot{Metadata: &pb.SnapshotMetadata{ConfState: members}}))
	return disk{MemoryStorage: storage}
}

func (d *disk) write(rd *raft.Ready) {
	check(d.Append(rd.Entries))
	if !raft.IsEmptyHardState(rd.HardState) {
		check(d.SetHardState(rd.HardState))
	}
	written := d.hardState()
	if rd.MustSync {
		d.synced = written
		return
	}
	// The messages of this Ready are sent next, and they promise that the term, the vote and the log are durable.
	require(len(rd.Entries) == 0, "MustSync is false, so a crash would lose entries")
	require(written.GetTerm() == d.synced.GetTerm(), "MustSync is false, so a crash would lose the term")
	require(written.GetVote() == d.synced.GetVote(), "MustSync is false, so a crash would lose the vote")
}

// crash loses the writes that were not synced. These contain no entries, because write has checked that.
func (d *disk) crash() {
	check(d.SetHardState(d.synced))
}

func (d *disk) hardState() *pb.HardState {
	state, _, err := d.InitialState()
	check(err)
	return state
}

func (d *disk) log() []*pb.Entry {
	last, err := d.LastIndex()
	check(err)
	if last == 0 {
		return nil
	}
	entries, err := d.Entries(1, last+1, math.MaxUint64)
	check(err)
	return entries
}
