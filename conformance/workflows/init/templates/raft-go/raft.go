// Package raft is a plain Raft, after Figure 2 of the paper. It knows nothing of Lockstep.
package raft

import (
	"math/rand/v2"
	"slices"
	"sync"
	"time"
)

const (
	heartbeatInterval = 50 * time.Millisecond
	electionTimeout   = 300 * time.Millisecond
)

type Entry struct {
	Term    int    `json:"term"`
	Command string `json:"command"`
}

// Disk is the state that survives a restart.
type Disk struct {
	Term     int
	VotedFor string
	Log      []Entry
}

type Message struct {
	Type string `json:"type"`
	Term int    `json:"term"`
	// Index names the candidate's last entry, the entry before Entries, or the last entry that was appended.
	Index       int     `json:"index,omitempty"`
	IndexTerm   int     `json:"indexTerm,omitempty"`
	Entries     []Entry `json:"entries,omitempty"`
	CommitIndex int     `json:"commitIndex,omitempty"`
	Success     bool    `json:"success,omitempty"`
}

type Raft struct {
	Disk
	Role        string
	CommitIndex int
	Applied     []string

	id         string
	peers      []string
	send       func(to string, m Message)
	save       func(Disk)
	mutex      sync.Mutex
	timer      *time.Timer
	votes      map[string]bool
	nextIndex  map[string]int
	matchIndex map[string]int
}

// New starts a node from its stored state. save must return only when the state is durable.
func New(id string, peers []string, send func(to string, m Message), disk Disk, save func(Disk)) *Raft {
	r := &Raft{Disk: disk, Role: "follower", id: id, peers: peers, send: send, save: save, timer: time.NewTimer(electionTimeout)}
	r.postponeElection()
	go func() {
		for range r.timer.C {
			r.onTimeout()
		}
	}()
	return r
}

func (r *Raft) postponeElection() {
	r.timer.Reset(electionTimeout + rand.N(electionTimeout))
}

// onTimeout sends a leader's heartbeats. On any other node, it starts an election.
func (r *Raft) onTimeout() {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	if r.Role == "leader" {
		r.heartbeat()
		return
	}
	r.Term++
	r.Role, r.VotedFor, r.votes = "candidate", r.id, map[string]bool{}
	r.save(r.Disk)
	r.postponeElection()
	for _, peer := range r.peers {
		r.send(peer, Message{Type: "RequestVote", Term: r.Term, Index: len(r.Log), IndexTerm: r.termAt(len(r.Log))})
	}
}

// Submit returns false if this node is not the leader.
func (r *Raft) Submit(command string) bool {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	if r.Role != "leader" {
		return false
	}
	r.Log = append(r.Log, Entry{r.Term, command})
	r.save(r.Disk)
	r.heartbeat()
	return true
}

func (r *Raft) Receive(from string, m Message) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	if m.Term > r.Term {
		if r.Role == "leader" {
			r.postponeElection()
		}
		r.Term, r.VotedFor, r.Role = m.Term, "", "follower"
		r.save(r.Disk)
	}
	switch m.Type {
	case "RequestVote":
		r.onRequestVote(from, m)
	case "Vote":
		r.onVote(from, m)
	case "Append":
		r.onAppend(from, m)
	case "Appended":
		r.onAppended(from, m)
	}
}

func (r *Raft) onRequestVote(from string, m Message) {
	lastTerm := r.termAt(len(r.Log))
	isUpToDate := m.IndexTerm > lastTerm || m.IndexTerm == lastTerm && m.Index >= len(r.Log)
	granted := m.Term == r.Term && isUpToDate && (r.VotedFor == "" || r.VotedFor == from)
	if granted {
		r.VotedFor = from
		r.save(r.Disk)
		r.postponeElection()
	}
	r.send(from, Message{Type: "Vote", Term: r.Term, Success: granted})
}

func (r *Raft) onVote(from string, m Message) {
	if r.Role != "candidate" || m.Term != r.Term || !m.Success {
		return
	}
	r.votes[from] = true
	if !r.isMajority(1 + len(r.votes)) {
		return
	}
	r.Role, r.nextIndex, r.matchIndex = "leader", map[string]int{}, map[string]int{}
	for _, peer := range r.peers {
		r.nextIndex[peer] = len(r.Log) + 1
	}
	r.heartbeat()
}

func (r *Raft) heartbeat() {
	r.timer.Reset(heartbeatInterval)
	for _, peer := range r.peers {
		r.replicate(peer)
	}
}

func (r *Raft) replicate(peer string) {
	prev := r.nextIndex[peer] - 1
	entries := slices.Clone(r.Log[prev:])
	r.send(peer, Message{Type: "Append", Term: r.Term, Index: prev, IndexTerm: r.termAt(prev), Entries: entries, CommitIndex: r.CommitIndex})
}

func (r *Raft) onAppend(from string, m Message) {
	if m.Term == r.Term {
		r.Role = "follower"
		r.postponeElection()
	}
	last := m.Index + len(m.Entries)
	success := m.Term == r.Term && m.Index <= len(r.Log) && r.termAt(m.Index) == m.IndexTerm
	if success {
		for i, entry := range m.Entries {
			// A delayed request must not delete newer entries, so only a conflict truncates the log.
			if r.termAt(m.Index+i+1) != entry.Term {
				r.Log = append(r.Log[:m.Index+i], entry)
				r.save(r.Disk)
			}
		}
		r.commit(min(m.CommitIndex, last))
	}
	r.send(from, Message{Type: "Appended", Term: r.Term, Success: success, Index: last})
}

func (r *Raft) onAppended(from string, m Message) {
	if r.Role != "leader" || m.Term != r.Term {
		return
	}
	if !m.Success {
		r.nextIndex[from] = max(1, r.nextIndex[from]-1)
		r.replicate(from)
		return
	}
	index := max(m.Index, r.matchIndex[from])
	r.matchIndex[from], r.nextIndex[from] = index, index+1
	copies := 1
	for _, match := range r.matchIndex {
		if match >= index {
			copies++
		}
	}
	// Figure 8 shows why the entry must be of the leader's own term.
	if r.isMajority(copies) && r.termAt(index) == r.Term {
		r.commit(index)
	}
}

func (r *Raft) commit(index int) {
	for ; r.CommitIndex < index; r.CommitIndex++ {
		r.Applied = append(r.Applied, r.Log[r.CommitIndex].Command)
	}
}

func (r *Raft) termAt(index int) int {
	if index < 1 || index > len(r.Log) {
		return 0
	}
	return r.Log[index-1].Term
}

func (r *Raft) isMajority(count int) bool {
	return 2*count > len(r.peers)+1
}
