//go:build go1.25

package lockstep

import (
	"cmp"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"maps"
	"reflect"
	"slices"
	"time"
)

const (
	waitTime = 10 * time.Millisecond
	// A Tick gives up on a silent node when both this time has passed and this many timers have fired.
	minTickTime, minTickTimers = 30 * time.Second, 200
)

type raftStep struct {
	Type, From, Command, ID, To string
	Message                     Message
	Payload                     routing
	Pause                       int
	After                       *int // milliseconds
	Overlaps                    bool
	Reconfiguration
}

// raftNode takes the kit's steps on one node. Each life of the node, from a start to a crash, has its own bubble.
type raftNode[N any] struct {
	Raft[N]
	peers, features []string
	node            N
	world           *RaftWorld
	seed            uint64
	now             time.Time
	// These channels belong to no bubble, so the node's clock stands still while its bubble waits for work.
	work chan func()
	done chan struct{}

	deferred []raftStep // deliveries that overlap with the next step
	state    *RaftState // nil while a pause is held
	isDue    bool
	next     int // milliseconds until the next timer, or 0
	failure  string
}

func newRaftNode[N any](r Raft[N], peers []string, out *World) *raftNode[N] {
	n := &raftNode[N]{Raft: r, peers: peers, features: r.supports(), seed: uint64(crc32.ChecksumIEEE([]byte(out.Node)))}
	// The clocks differ, because many nodes seed their random numbers with the time.
	n.now = time.Date(2000, 1, 1, 0, 0, 0, int(n.seed%1e9), time.UTC)
	n.start(0, map[string]json.RawMessage{}, out)
	return n
}

// start abandons the old bubble, which never runs again.
func (n *raftNode[N]) start(life int, durable map[string]json.RawMessage, out *World) {
	n.world = &RaftWorld{Node: out.Node, Peers: slices.Clone(n.peers), life: life, callTimeout: n.CallTimeout, calls: map[routing]chan Message{}}
	n.world.Disk = &Disk{pause: n.world.Pause, current: maps.Clone(durable), durable: durable}
	n.work, n.done, n.deferred, n.failure = make(chan func()), make(chan struct{}), nil, ""
	go bubbles.run(func() {
		for job := range n.work {
			job()
			n.done <- struct{}{}
		}
	})
	n.inBubble(out, func() {
		time.Sleep(time.Until(n.now) + time.Millisecond)
		n.await(minTickTime, "Create or Restart does not return", func() {
			if life > 0 && n.Restart != nil {
				n.node = n.Restart(n.node, n.world)
			} else {
				n.node = n.Create(n.world)
			}
		})
	})
}

func (n *raftNode[N]) step(step raftStep, out *World) {
	n.world.pauses, n.world.holdAt, n.world.answers = 0, step.Pause, nil
	switch {
	case step.Type == "Restart":
		n.start(n.world.life+1, n.world.Disk.durable, out)
	case step.Overlaps:
		n.deferred = append(n.deferred, step)
	default:
		n.inBubble(out, func() {
			for _, delivery := range n.deferred {
				n.begin(delivery)
			}
			n.deferred = nil
			if step.After != nil {
				time.Sleep(time.Duration(*step.After) * time.Millisecond)
				bubbles.wait()
			}
			switch step.Type {
			case "Tick":
				n.tick()
			case "Wait":
				if step.After == nil {
					time.Sleep(waitTime)
				}
			default:
				n.begin(step)
			}
		})
	}
}

// begin makes one goroutine ready, so that overlapping steps start in their order.
func (n *raftNode[N]) begin(step raftStep) {
	switch {
	case step.Type == "Resume":
		n.world.resume()
	case step.Payload.IsReply:
		n.world.receiveReply(step.Message, step.Payload)
	default:
		go n.handle(step)
	}
}

func (n *raftNode[N]) handle(step raftStep) {
	switch step.Type {
	case "Deliver":
		step.Message.From = step.From
		if result := n.Deliver(n.node, step.Message); step.Payload.Call != 0 {
			n.world.sendReply(step.Message, step.Payload, result)
		}
	case "Submit":
		if n.Submit(n.node, step.Command) && n.Acknowledges {
			n.world.answer(step.Command, nil)
		}
	case "Query":
		if value, ok := n.Query(n.node); ok {
			n.world.answer(step.ID, &value)
		}
	case "Transfer":
		n.Transfer(n.node, step.To)
	case "Compact":
		n.Compact(n.node)
	case "Reconfigure":
		n.Reconfigure(n.node, step.Reconfiguration)
	default:
		panic(usageError("this library does not know the step " + step.Type))
	}
}

// inBubble runs a job, waits until the node is idle, and reads it.
func (n *raftNode[N]) inBubble(out *World, job func()) {
	bubbles.seed, bubbles.onPanic = &n.seed, n.onPanic
	n.work <- func() {
		job()
		bubbles.wait()
		n.state, n.now = n.read(), time.Now()
		delay, exists := nextTimer()
		n.isDue = exists && delay <= waitTime
		n.next = 0
		if exists && delay <= time.Hour {
			n.next = int((delay + time.Millisecond - 1) / time.Millisecond)
		}
	}
	<-n.done
	if n.failure != "" {
		panic(usageError(n.failure))
	}
	out.report.Sent, n.world.sent = n.world.sent, nil
	slices.SortStableFunc(out.report.Sent, func(a, b envelope) int { return cmp.Compare(a.To, b.To) })
}

// onPanic never returns, because the runtime would then end the process.
func (n *raftNode[N]) onPanic(cause any) {
	text, _ := cause.(usageError)
	n.failure = cmp.Or(n.failure, string(text), fmt.Sprintf("panic: %v%s", cause, callStack()))
	select {}
}

// tick fires timers until the node does something.
func (n *raftNode[N]) tick() {
	w, start, held := n.world, time.Now(), len(n.world.held)
	bubbles.wait()
	for fired := 0; fired < minTickTimers || time.Since(start) < minTickTime; fired++ {
		if len(w.sent) > 0 || len(w.answers) > 0 || len(w.held) > held || n.failure != "" {
			return
		}
		// Reading costs more than a timer, so a node that keeps polling is read less often.
		if (fired < minTickTimers || fired%16 == 0) && !reflect.DeepEqual(n.read(), n.state) || !fireTimer() {
			return
		}
	}
}

func (n *raftNode[N]) read() (state *RaftState) {
	if len(n.world.held) > 0 || n.failure != "" {
		return nil
	}
	n.await(n.CallTimeout/2, "Read is blocked. The node has a deadlock, or holds a lock while it waits. Read needs no lock", func() {
		s := n.Read(n.node)
		// tick compares this state with later ones, so it must not share memory with the node.
		s.Log, s.Members, s.OldMembers = slices.Clone(s.Log), slices.Clone(s.Members), slices.Clone(s.OldMembers)
		if s.Applied != nil {
			applied := slices.Clone(*s.Applied)
			s.Applied = &applied
		}
		state = &s
	})
	return state
}

// await runs f, and lets time pass while f is blocked. It ends early if a pause is held.
func (n *raftNode[N]) await(limit time.Duration, failure string, f func()) {
	hasReturned, start := false, time.Now()
	go func() {
		f()
		hasReturned = true
	}()
	for bubbles.wait(); !hasReturned && n.failure == "" && len(n.world.held) == 0; {
		if !fireTimer() || time.Since(start) > limit {
			n.failure = cmp.Or(n.failure, failure)
		}
	}
}

func (n *raftNode[N]) variables() any {
	type kit struct {
		Supports   []string       `json:"supports"`
		Answers    []clientAnswer `json:"answers,omitzero"`
		Pauses     int            `json:"pauses,omitzero"`
		Paused     int            `json:"paused,omitzero"`
		Due        bool           `json:"due,omitzero"`
		Next       int            `json:"next,omitzero"`
		Misapplied string         `json:"misapplied,omitzero"`
	}
	return struct {
		*RaftState
		Kit kit `json:"kit"`
	}{n.state, kit{n.features, n.world.answers, n.world.pauses, len(n.world.held), n.isDue, n.next, n.world.misapplied}}
}

func nextTimer() (delay time.Duration, exists bool) {
	when := bubbles.nextTimer()
	return max(1, time.Duration(when-time.Now().UnixNano())), when != 0
}

// fireTimer advances the clock to the next timer. It ignores distant timers, which stand for "never" and could overflow the clock.
func fireTimer() bool {
	delay, exists := nextTimer()
	if !exists || delay > time.Hour {
		return false
	}
	time.Sleep(delay)
	bubbles.wait()
	return true
}
