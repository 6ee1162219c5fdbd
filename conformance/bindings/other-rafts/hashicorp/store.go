package main

import (
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/hashicorp/raft"
	"lockstep"
)

// store pauses before each write, which is then atomic and durable. The library's in-memory stores would cause false alarms,
// because they list unfinished snapshots, and miscount a log with a gap.
type store struct {
	world     *lockstep.RaftWorld
	logs      map[uint64]raft.Log
	snapshots []*snapshot
	newest    []*raft.SnapshotMeta
}

func (s *store) set(key []byte, value any) error {
	s.world.Disk.Set(string(key), value)
	s.world.Disk.Sync()
	return nil
}
func (s *store) Set(key, value []byte) error              { return s.set(key, value) }
func (s *store) SetUint64(key []byte, value uint64) error { return s.set(key, value) }
func (s *store) Get(key []byte) (v []byte, _ error)       { s.world.Disk.Get(string(key), &v); return }
func (s *store) GetUint64(key []byte) (v uint64, _ error) { s.world.Disk.Get(string(key), &v); return }

func (s *store) indexes() []uint64              { return append(slices.Sorted(maps.Keys(s.logs)), 0) }
func (s *store) FirstIndex() (uint64, error)    { return s.indexes()[0], nil }
func (s *store) LastIndex() (uint64, error)     { return slices.Max(s.indexes()), nil }
func (s *store) StoreLog(entry *raft.Log) error { return s.StoreLogs([]*raft.Log{entry}) }
func (s *store) GetLog(index uint64, entry *raft.Log) error {
	if *entry = s.logs[index]; entry.Index == 0 {
		return raft.ErrLogNotFound
	}
	return nil
}
func (s *store) StoreLogs(entries []*raft.Log) error {
	s.world.Pause()
	for _, entry := range entries {
		s.logs[entry.Index] = *entry
	}
	return nil
}
func (s *store) DeleteRange(first, last uint64) error {
	s.world.Pause()
	maps.DeleteFunc(s.logs, func(index uint64, _ raft.Log) bool { return first <= index && index <= last })
	return nil
}

func (s *store) List() ([]*raft.SnapshotMeta, error) { return s.newest, nil }
func (s *store) Open(id string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	found := s.snapshots[must(strconv.Atoi(id))]
	return &found.meta, io.NopCloser(strings.NewReader(found.String())), nil
}
func (s *store) Create(v raft.SnapshotVersion, index, term uint64, c raft.Configuration, at uint64, _ raft.Transport) (raft.SnapshotSink, error) {
	meta := raft.SnapshotMeta{Version: v, ID: strconv.Itoa(len(s.snapshots)), Index: index, Term: term, Configuration: c, ConfigurationIndex: at}
	s.snapshots = append(s.snapshots, &snapshot{store: s, meta: meta})
	return s.snapshots[len(s.snapshots)-1], nil
}

type snapshot struct {
	strings.Builder
	store *store
	meta  raft.SnapshotMeta
}

func (s *snapshot) ID() string    { return s.meta.ID }
func (s *snapshot) Cancel() error { return nil }
func (s *snapshot) Close() error {
	s.store.world.Pause()
	s.meta.Size = int64(s.Len())
	if s.store.newest == nil || s.meta.Index >= s.store.newest[0].Index {
		s.store.newest = []*raft.SnapshotMeta{&s.meta}
	}
	return nil
}
