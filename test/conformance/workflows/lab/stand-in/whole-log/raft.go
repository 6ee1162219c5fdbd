// Package raft has the lab's interface, but is no solution: it sends its whole log in every message, and never trims it.
// The tests plant their bugs by editing this text.
package raft

import (
	"math/rand"
	"slices"
	"sync"
	"time"

	"course/labrpc"
)

type ApplyMsg struct {
	CommandValid bool
	Command      interface{}
	CommandIndex int
}

type Entry struct {
	Term    int
	Command interface{}
}

// Persister is also the type of the durable state. A vote is a server's number plus 1.
type Persister struct {
	term, vote int
	log        []Entry
}

type Raft struct {
	mu sync.Mutex
	Persister
	disk     *Persister
	peers    []*labrpc.ClientEnd
	me       int
	leads    bool
	deadline time.Time
	commit   int
	match    []int
	changed  *sync.Cond
}

type Request struct {
	Term, From, Commit int
	Log                []Entry
}

type Reply struct {
	Term int
	Yes  bool
}

func Make(peers []*labrpc.ClientEnd, me int, disk *Persister, applyCh chan ApplyMsg) *Raft {
	rf := &Raft{Persister: *disk, disk: disk, peers: peers, me: me}
	rf.changed = sync.NewCond(&rf.mu)
	rf.postpone()
	go rf.tickForEver()
	go rf.applyForEver(applyCh)
	return rf
}

func (rf *Raft) persist() {
	*rf.disk = rf.Persister
}

func (rf *Raft) postpone() {
	rf.deadline = time.Now().Add(time.Duration(400+rand.Intn(400)) * time.Millisecond)
}

func (rf *Raft) GetState() (int, bool) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	return rf.term, rf.leads
}

func (rf *Raft) Start(command interface{}) (int, int, bool) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if rf.leads {
		rf.log = append(slices.Clip(rf.log), Entry{rf.term, command})
		rf.persist()
		rf.replicate()
	}
	return len(rf.log), rf.term, rf.leads
}

// see returns whether the term is the current one.
func (rf *Raft) see(term int) bool {
	if term > rf.term {
		rf.term, rf.vote, rf.leads = term, 0, false
		rf.persist()
	}
	return term == rf.term
}

func lastTerm(log []Entry) int {
	if len(log) == 0 {
		return 0
	}
	return log[len(log)-1].Term
}

func (rf *Raft) Vote(args *Request, reply *Reply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	theirs, mine := lastTerm(args.Log), lastTerm(rf.log)
	isFresh := theirs > mine || theirs == mine && len(args.Log) >= len(rf.log)
	if rf.see(args.Term) && isFresh && (rf.vote == 0 || rf.vote == args.From+1) {
		rf.vote, reply.Yes = args.From+1, true
		rf.persist()
		rf.postpone()
	}
	reply.Term = rf.term
}

func (rf *Raft) Append(args *Request, reply *Reply) {
	rf.mu.Lock()
	reply.Yes = rf.see(args.Term)
	reply.Term = rf.term
	if !reply.Yes {
		rf.mu.Unlock()
		return
	}
	rf.postpone()
	if n := len(args.Log); n > len(rf.log) || lastTerm(rf.log[:n]) != lastTerm(args.Log) {
		rf.log = args.Log
		rf.persist()
	}
	rf.commit = max(rf.commit, args.Commit)
	rf.changed.Signal()
	rf.mu.Unlock()
}

// ask calls onYes under the lock for each server that agrees in this term.
func (rf *Raft) ask(method string, onYes func(peer int)) {
	args := &Request{rf.term, rf.me, rf.commit, rf.log}
	for peer, end := range rf.peers {
		if peer == rf.me {
			continue
		}
		go func() {
			var reply Reply
			if !end.Call(method, args, &reply) {
				return
			}
			rf.mu.Lock()
			defer rf.mu.Unlock()
			if rf.see(reply.Term) && args.Term == rf.term && reply.Yes {
				onYes(peer)
			}
		}()
	}
}

func (rf *Raft) campaign() {
	rf.term, rf.vote = rf.term+1, rf.me+1
	rf.persist()
	rf.postpone()
	votes := 1
	rf.ask("Raft.Vote", func(int) {
		if votes++; votes == len(rf.peers)/2+1 {
			rf.leads, rf.match = true, make([]int, len(rf.peers))
			rf.replicate()
		}
	})
}

func (rf *Raft) replicate() {
	rf.postpone()
	sent := len(rf.log)
	rf.ask("Raft.Append", func(peer int) {
		rf.match[peer] = max(rf.match[peer], sent)
		copies := 1
		for _, match := range rf.match {
			if match >= sent {
				copies++
			}
		}
		if 2*copies > len(rf.peers) && lastTerm(rf.log[:sent]) == rf.term {
			rf.commit = max(rf.commit, sent)
			rf.changed.Signal()
		}
	})
}

func (rf *Raft) tickForEver() {
	for {
		time.Sleep(time.Duration(80+rand.Intn(40)) * time.Millisecond)
		rf.mu.Lock()
		if rf.leads {
			rf.replicate()
		} else if time.Now().After(rf.deadline) {
			rf.campaign()
		}
		rf.mu.Unlock()
	}
}

func (rf *Raft) applyForEver(applyCh chan ApplyMsg) {
	for index := 1; ; index++ {
		rf.mu.Lock()
		for rf.commit < index {
			rf.changed.Wait()
		}
		message := ApplyMsg{true, rf.log[index-1].Command, index}
		rf.mu.Unlock()
		applyCh <- message
	}
}
