package main

import (
	"fmt"
	"slices"

	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
)

// The payload of a message is its wire format, so the receiver gets exactly what etcd has sent.
func marshal(m *pb.Message) []byte {
	payload, err := proto.MarshalOptions{Deterministic: true}.Marshal(m)
	check(err)
	return payload
}

func unmarshal(payload []byte) *pb.Message {
	m := &pb.Message{}
	check(proto.Unmarshal(payload, m))
	return m
}

type record = map[string]any

// specMessage translates a message into an element of the specification's variable msgs.
func (n *node) specMessage(m *pb.Message) record {
	from := n.nameOf(m.GetFrom())
	// message fails if m has a field that the translation does not use.
	message := func(kind string, r record, used ...protoreflect.Name) record {
		m.ProtoReflect().Range(func(field protoreflect.FieldDescriptor, _ protoreflect.Value) bool {
			known := slices.Contains(used, field.Name()) || slices.Contains([]protoreflect.Name{"type", "to", "from", "term"}, field.Name())
			require(known, "unexpected field %s in {%v}", field.Name(), m)
			return true
		})
		r["type"], r["to"], r["term"] = kind, n.nameOf(m.GetTo()), specTerm(m)
		return r
	}
	vote := "RequestVote"
	if m.GetType() == pb.MsgPreVote || m.GetType() == pb.MsgPreVoteResp {
		vote = "RequestPreVote"
	}
	switch m.GetType() {
	case pb.MsgVote, pb.MsgPreVote:
		return message(vote+"Request", record{"candidateId": from, "lastLogIndex": m.GetIndex(), "lastLogTerm": m.GetLogTerm()},
			"index", "logTerm")
	case pb.MsgVoteResp, pb.MsgPreVoteResp:
		return message(vote+"Response", record{"from": from, "voteGranted": !m.GetReject()}, "reject")
	case pb.MsgApp:
		return message("AppendEntriesRequest", record{"leaderId": from, "prevLogIndex": m.GetIndex(), "prevLogTerm": m.GetLogTerm(),
			"entries": specEntries(m.Entries, m.GetIndex()), "leaderCommit": m.GetCommit(), "round": 0},
			"index", "logTerm", "entries", "commit")
	case pb.MsgAppResp:
		if m.GetReject() {
			return message("AppendEntriesResponse", record{"from": from, "success": false, "prevLogIndex": m.GetIndex(),
				"matchIndex": m.GetRejectHint(), "matchTerm": m.GetLogTerm(), "round": 0},
				"reject", "index", "rejectHint", "logTerm")
		}
		return message("AppendEntriesResponse", record{"from": from, "success": true, "prevLogIndex": 0, "matchIndex": m.GetIndex(), "round": 0},
			"reject", "index")
	case pb.MsgHeartbeat:
		return message("HeartbeatRequest", record{"leaderId": from, "leaderCommit": m.GetCommit()}, "commit")
	case pb.MsgHeartbeatResp:
		return message("HeartbeatResponse", record{"from": from})
	}
	panic(fmt.Sprintf("unexpected message {%v}", m))
}

// isForNextTerm is true if m carries the term that a pre-candidate wants to start. The specification uses its current term instead.
func isForNextTerm(m *pb.Message) bool {
	return m.GetType() == pb.MsgPreVote || m.GetType() == pb.MsgPreVoteResp && !m.GetReject()
}

func specTerm(m *pb.Message) uint64 {
	if isForNextTerm(m) {
		return m.GetTerm() - 1
	}
	return m.GetTerm()
}

type entry struct {
	Term  uint64 `json:"term"`
	Type  string `json:"type"`
	Value string `json:"value,omitempty"`
}

// specEntry translates the entry that must be at this index.
func specEntry(e *pb.Entry, index uint64) entry {
	require(e.GetIndex() == index && e.GetType() == pb.EntryNormal, "expected a normal entry at index %d, found {%v}", index, e)
	if len(e.Data) == 0 {
		return entry{Term: e.GetTerm(), Type: "noop"}
	}
	return entry{Term: e.GetTerm(), Type: "value", Value: string(e.Data)}
}

func specEntries(entries []*pb.Entry, after uint64) []entry {
	list := make([]entry, len(entries))
	for i, e := range entries {
		list[i] = specEntry(e, after+uint64(i)+1)
	}
	return list
}
