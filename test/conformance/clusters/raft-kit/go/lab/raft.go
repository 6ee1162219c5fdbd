package main

import (
	"math/rand"
	"slices"
	"sync"
	"time"

	"lockstep"
)

type stored struct {
	Term     int
	VotedFor string
	Log      []lockstep.RaftEntry
}

type Args struct {
	From                           string
	Term, Index, IndexTerm, Commit int
	Entries                        []lockstep.RaftEntry
}

type Reply struct {
	Term int
	OK   bool
}

type Raft struct {
	sync.Mutex
	stored
	world       *lockstep.RaftWorld
	changed     *sync.Cond
	role        string
	deadline    time.Time
	commit      int
	applied     []string
	next, match map[string]int
}

func start(world *lockstep.RaftWorld) *Raft {
	r := &Raft{world: world, role: "follower"}
	r.changed = sync.NewCond(r)
	world.Disk.Get("state", &r.stored)
	r.postpone()
	go r.poll()
	go r.apply()
	return r
}

func (r *Raft) persist() {
	r.world.Disk.Set("state", r.stored)
	if has("late-sync") {
		go r.world.Disk.Sync()
	} else {
		r.world.Disk.Sync()
	}
}

func (r *Raft) postpone() {
	r.deadline = time.Now().Add(time.Duration(300+rand.Intn(300)) * time.Millisecond)
}

func (r *Raft) poll() {
	for range time.Tick(10 * time.Millisecond) {
		r.Lock()
		if isDue := time.Now().After(r.deadline); isDue && r.role == "leader" {
			r.broadcast()
		} else if isDue {
			r.campaign()
		}
		r.Unlock()
	}
}

func (r *Raft) apply() {
	for r.Lock(); ; r.changed.Wait() {
		for len(r.applied) < r.commit {
			r.applied = append(r.applied, r.Log[len(r.applied)].Command)
			r.changed.Broadcast()
		}
	}
}

func (r *Raft) observe(term int) {
	if term > r.Term {
		r.Term, r.VotedFor, r.role = term, "", "follower"
		r.postpone()
		r.persist()
	}
}

// call runs onReply under the lock, unless the term has ended.
func (r *Raft) call(peer, method string, args Args, onReply func(ok bool)) {
	if has("late-term") {
		r.Lock()
		args.Term = r.Term
		r.Unlock()
	}
	var reply Reply
	if r.world.Call(peer, method, args, &reply) != nil {
		return
	}
	r.Lock()
	defer r.Unlock()
	if r.observe(reply.Term); r.Term == args.Term {
		onReply(reply.OK)
	}
}

func (r *Raft) campaign() {
	r.Term, r.VotedFor, r.role = r.Term+1, r.world.Node, "candidate"
	r.persist()
	r.postpone()
	votes := 1
	for _, peer := range r.world.Peers {
		go r.call(peer, "Raft.Vote", Args{From: r.world.Node, Term: r.Term, Index: len(r.Log), IndexTerm: r.termAt(len(r.Log))}, func(ok bool) {
			if ok {
				votes++
			}
			if r.role == "candidate" && r.isMajority(votes) {
				r.role, r.next, r.match = "leader", map[string]int{}, map[string]int{}
				for _, peer := range r.world.Peers {
					r.next[peer] = len(r.Log) + 1
				}
				r.broadcast()
			}
		})
	}
}

func (r *Raft) Vote(args Args, reply *Reply) {
	r.Lock()
	defer r.Unlock()
	r.observe(args.Term)
	last := r.termAt(len(r.Log))
	isCurrent := args.IndexTerm > last || args.IndexTerm == last && args.Index >= len(r.Log)
	if *reply = (Reply{r.Term, args.Term == r.Term && isCurrent && (r.VotedFor == "" || r.VotedFor == args.From)}); reply.OK {
		r.VotedFor = args.From
		r.persist()
	}
}

func (r *Raft) broadcast() {
	r.deadline = time.Now().Add(100 * time.Millisecond)
	for peer := range r.next {
		r.replicate(peer)
	}
}

func (r *Raft) replicate(peer string) {
	prev, last := min(r.next[peer]-1, len(r.Log)), len(r.Log)
	go r.call(peer, "Raft.Append", Args{r.world.Node, r.Term, prev, r.termAt(prev), r.commit, slices.Clone(r.Log[prev:])}, func(ok bool) {
		if !ok {
			r.next[peer] = 1
			r.replicate(peer)
			return
		}
		r.next[peer], r.match[peer] = last+1, max(last, r.match[peer])
		copies := 1
		for _, match := range r.match {
			if match >= last {
				copies++
			}
		}
		if r.isMajority(copies) && r.termAt(last) == r.Term {
			r.advance(last)
		}
	})
}

func (r *Raft) Append(args *Args, reply *Reply) {
	r.Lock()
	defer r.Unlock()
	r.observe(args.Term)
	if args.Term == r.Term {
		r.role = "follower"
		r.postpone()
	}
	if *reply = (Reply{r.Term, args.Term == r.Term && r.termAt(args.Index) == args.IndexTerm}); reply.OK {
		for i, entry := range args.Entries {
			if r.termAt(args.Index+i+1) != entry.Term {
				r.Log = append(r.Log[:args.Index+i], entry)
			}
		}
		r.persist()
		r.advance(min(args.Commit, args.Index+len(args.Entries)))
	}
}

func (r *Raft) submit(command string) bool {
	r.Lock()
	defer r.Unlock()
	if r.role != "leader" {
		return false
	}
	position := len(r.Log)
	r.Log = append(r.Log, lockstep.RaftEntry{Term: r.Term, Command: command})
	r.persist()
	r.broadcast()
	for len(r.applied) <= position {
		r.changed.Wait()
	}
	return r.applied[position] == command || has("wrong-ack")
}

func (r *Raft) advance(commit int) {
	r.commit = max(r.commit, commit)
	r.changed.Broadcast()
}

func (r *Raft) termAt(index int) int {
	if index < 1 || index > len(r.Log) {
		return 0
	}
	return r.Log[index-1].Term
}

func (r *Raft) isMajority(count int) bool { return 2*count > len(r.world.Peers)+1 }
