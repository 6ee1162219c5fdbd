package main

import (
	"io"
	"strings"

	"github.com/hashicorp/raft"
	"lockstep"
)

type (
	id      = raft.ServerID
	address = raft.ServerAddress
)

type transport struct {
	world        *lockstep.RaftWorld
	rpcs         chan raft.RPC
	onHeartbeat  func(raft.RPC)
	asksForVotes bool // the library's state does not tell a candidate from a pre-candidate
}

type snapshotRequest struct {
	*raft.InstallSnapshotRequest
	Data string
}

func (t *transport) deliver(m lockstep.Message) any {
	request := map[string]any{"AppendEntries": &raft.AppendEntriesRequest{}, "RequestVote": &raft.RequestVoteRequest{},
		"RequestPreVote": &raft.RequestPreVoteRequest{}, "TimeoutNow": &raft.TimeoutNowRequest{}, "InstallSnapshot": &snapshotRequest{}}[m.Method]
	m.Decode(request)
	replies := make(chan raft.RPCResponse, 1)
	rpc := raft.RPC{Command: request, RespChan: replies}
	if s, ok := request.(*snapshotRequest); ok {
		rpc.Command, rpc.Reader = s.InstallSnapshotRequest, strings.NewReader(s.Data)
	}
	// The library's TCP transport also handles heartbeats outside the main goroutine.
	if a, ok := request.(*raft.AppendEntriesRequest); ok && has("fastpath") && a.PrevLogEntry+a.LeaderCommitIndex == 0 && len(a.Entries) == 0 {
		t.onHeartbeat(rpc)
	} else {
		t.rpcs <- rpc
	}
	reply := <-replies
	if reply.Error != nil {
		return reply.Error
	}
	return reply.Response
}

func (t *transport) Consumer() <-chan raft.RPC            { return t.rpcs }
func (t *transport) LocalAddr() address                   { return address(t.world.Node) }
func (t *transport) EncodePeer(_ id, a address) []byte    { return []byte(a) }
func (t *transport) DecodePeer(a []byte) address          { return address(a) }
func (t *transport) SetHeartbeatHandler(f func(raft.RPC)) { t.onHeartbeat = f }
func (t *transport) AppendEntriesPipeline(id, address) (raft.AppendPipeline, error) {
	return nil, raft.ErrPipelineReplicationNotSupported
}
func (t *transport) AppendEntries(to id, _ address, args *raft.AppendEntriesRequest, reply *raft.AppendEntriesResponse) error {
	return t.world.Call(string(to), "AppendEntries", args, reply)
}
func (t *transport) RequestVote(to id, _ address, args *raft.RequestVoteRequest, reply *raft.RequestVoteResponse) error {
	t.asksForVotes = true
	return t.world.Call(string(to), "RequestVote", args, reply)
}
func (t *transport) RequestPreVote(to id, _ address, args *raft.RequestPreVoteRequest, reply *raft.RequestPreVoteResponse) error {
	return t.world.Call(string(to), "RequestPreVote", args, reply)
}
func (t *transport) TimeoutNow(to id, _ address, args *raft.TimeoutNowRequest, reply *raft.TimeoutNowResponse) error {
	return t.world.Call(string(to), "TimeoutNow", args, reply)
}
func (t *transport) InstallSnapshot(to id, _ address, args *raft.InstallSnapshotRequest, reply *raft.InstallSnapshotResponse, data io.Reader) error {
	return t.world.Call(string(to), "InstallSnapshot", snapshotRequest{args, string(must(io.ReadAll(data)))}, reply)
}
