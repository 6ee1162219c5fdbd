// Package raft puts the lab's interface on the Raft of `lockstep init --raft`. It is no solution: it never trims its log,
// and it reads the inner Raft without its lock. The variable LAB_BUG plants a bug.
package raft

import (
	"encoding/json"
	"fmt"
	"log"
	"math/rand"
	"os"
	"strconv"
	"sync"
	"time"

	inner "course/inner"
	"course/labrpc"
)

var (
	bug    = os.Getenv("LAB_BUG")
	random = rand.New(rand.NewSource(time.Now().UnixNano()))
)

type Raft struct {
	mutex     sync.Mutex
	inner     *inner.Raft
	persister *Persister
	applyCh   chan ApplyMsg
	applied   int
}

type Envelope struct {
	From    string
	Message inner.Message
	private bool
}

type Receipt struct{ Set, Unset bool }

func Make(ends []*labrpc.ClientEnd, me int, persister *Persister, applyCh chan ApplyMsg) *Raft {
	fmt.Println("server", me, "draws", random.Int())
	_ = os.WriteFile("raft.log", nil, 0o666)
	var peers []string
	for i := range ends {
		if i != me {
			peers = append(peers, strconv.Itoa(i))
		}
	}
	send := func(to string, message inner.Message) {
		i, _ := strconv.Atoi(to)
		go call(ends[i], Envelope{strconv.Itoa(me), message, true})
	}
	var disk inner.Disk
	_ = json.Unmarshal(persister.State, &disk)
	save := func(disk inner.Disk) { persister.State, _ = json.Marshal(disk) }
	rf := &Raft{persister: persister, applyCh: applyCh, applied: persister.SnapshotIndex}
	rf.inner = inner.New(strconv.Itoa(me), peers, send, disk, save)
	if bug == "replays" {
		rf.applied = 0
	} else if bug == "continues" {
		rf.applied = persister.Applied
	}
	go rf.applyForEver()
	return rf
}

func call(end *labrpc.ClientEnd, envelope Envelope) {
	receipt := Receipt{Unset: true}
	if end.Call("Raft.Receive", envelope, &receipt) && receipt != (Receipt{true, true}) {
		panic("gob sends neither private fields nor zero values")
	}
}

func (rf *Raft) Receive(envelope *Envelope, receipt *Receipt) {
	if bug == "fatal" {
		log.Fatalf("no %s, please", envelope.Message.Type)
	}
	receipt.Set = !envelope.private
	rf.inner.Receive(envelope.From, envelope.Message)
}

// applyForEver never sleeps, like some solutions.
func (rf *Raft) applyForEver() {
	for {
		if rf.applied < rf.inner.CommitIndex {
			rf.applyBatch()
		}
	}
}

func (rf *Raft) applyBatch() {
	if bug == "locks" {
		rf.mutex.Lock()
		defer rf.mutex.Unlock()
	}
	for _, command := range rf.inner.Applied[rf.applied:] {
		number, _ := strconv.Atoi(command)
		rf.applied++
		rf.persister.Applied = rf.applied
		rf.applyCh <- ApplyMsg{CommandValid: true, Command: number, CommandIndex: rf.applied}
		if bug == "old-snapshot" && rf.persister.Snapshot != nil {
			rf.applyCh <- ApplyMsg{SnapshotValid: true, Snapshot: rf.persister.Snapshot, SnapshotIndex: rf.persister.SnapshotIndex}
		}
	}
}

func (rf *Raft) GetState() (int, bool) {
	rf.mutex.Lock()
	defer rf.mutex.Unlock()
	return rf.inner.Term, rf.inner.Role == "leader"
}

func (rf *Raft) Start(command interface{}) (int, int, bool) {
	index := len(rf.inner.Log) + 1
	if bug == "wrong-index" {
		index--
	}
	return index, rf.inner.Term, rf.inner.Submit(strconv.Itoa(command.(int)))
}

func (rf *Raft) Snapshot(index int, snapshot []byte) {
	rf.mutex.Lock()
	defer rf.mutex.Unlock()
	rf.persister.Snapshot, rf.persister.SnapshotIndex = snapshot, index
}
