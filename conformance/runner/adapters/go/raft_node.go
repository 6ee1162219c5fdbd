//go:build go1.25

package lockstep

import (
	"cmp"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"maps"
	"path"
	"slices"
	"time"
)

const (
	waitTime = 10 * time.Millisecond
	// A Tick gives up on a silent node when both this time has passed and this many timers have fired.
	minTickTime, minTickTimers = 30 * time.Second, 200
)

type raftStep struct {
	kind         string
	after        int // milliseconds, or -1
	pause, stall int
	overlaps     bool
	argument     string // a command, the name of a query, or the target of a transfer
	packet       *packet
	change       *Reconfiguration
}

// raftNode takes the kit's steps on one node. Each life of the node, from a start to a crash, has its own bubble.
type raftNode[N any] struct {
	Raft[N]
	name  string
	peers []string
	node  N
	world *RaftWorld
	seed  uint64
	now   time.Time
	// These channels belong to no bubble, so the node's clock stands still while its bubble waits for work.
	work chan func()
	done chan struct{}

	deferred []*raftStep // deliveries that overlap with the next step
	state    *RaftState  // nil while a pause is held
	latest   *RaftState  // the last result of Read
	reported *RaftState  // the state that the kit has
	isDue    bool
	next     int // milliseconds until the next timer, or 0
	failure  string
	blocked  []string // see longStacks
}

func newRaftNode[N any](r Raft[N], name string, peers []string) *raftNode[N] {
	n := &raftNode[N]{Raft: r, name: name, peers: peers, latest: &RaftState{}, seed: uint64(crc32.ChecksumIEEE([]byte(name)))}
	// The clocks differ, because many nodes seed their random numbers with the time.
	n.now = time.Date(2000, 1, 1, 0, 0, 0, int(n.seed%1e9), time.UTC)
	stalls.startStep(0)
	trace.startStep()
	n.start(0, map[string]json.RawMessage{})
	return n
}

// start abandons the old bubble, which never runs again.
func (n *raftNode[N]) start(life int, durable map[string]json.RawMessage) {
	n.world = &RaftWorld{Node: n.name, Peers: slices.Clone(n.peers), life: life, receivers: append([]string{n.name}, n.peers...),
		callTimeout: n.CallTimeout, calls: map[callID]chan *packet{}}
	n.world.waits.locks = map[uintptr][]uintptr{}
	n.world.Disk = &Disk{pause: n.world.Pause, current: maps.Clone(durable), durable: durable}
	n.work, n.done, n.deferred, n.failure = make(chan func()), make(chan struct{}), nil, ""
	go bubbles.run(func() {
		for job := range n.work {
			job()
			bubbles.wait()
			n.observe()
			n.done <- struct{}{}
		}
	})
	n.inBubble(func() {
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

func (n *raftNode[N]) step(step *raftStep) {
	n.world.pauses, n.world.holdAt, n.world.answers = 0, step.pause, nil
	stalls.startStep(step.stall)
	trace.startStep()
	switch {
	case step.kind == "Restart":
		n.start(n.world.life+1, n.world.Disk.durable)
	case step.overlaps:
		n.deferred = append(n.deferred, step)
	default:
		if !n.NoStalls {
			stalls.world = n.world
		}
		n.inBubble(func() { n.perform(step) })
		stalls.world = nil
	}
}

func (n *raftNode[N]) perform(step *raftStep) {
	for _, delivery := range n.deferred {
		n.begin(delivery)
	}
	n.deferred = nil
	if step.after > 0 {
		time.Sleep(time.Duration(step.after) * time.Millisecond)
		bubbles.wait()
	}
	switch {
	case step.kind == "Tick":
		n.tick()
	case step.kind != "Wait":
		n.begin(step)
	case step.after < 0:
		time.Sleep(waitTime)
	}
}

// begin makes one goroutine ready, so that overlapping steps start in their order.
func (n *raftNode[N]) begin(step *raftStep) {
	switch {
	case step.kind == "Resume":
		n.world.resume()
	case step.packet != nil && step.packet.isReply:
		n.world.receiveReply(step.packet)
	default:
		go n.handle(step)
	}
}

func (n *raftNode[N]) handle(step *raftStep) {
	// A stall at the handler's first lock would only delay the input, which the search does anyway.
	bubbles.skipStall()
	if !stalls.inHandlers {
		bubbles.neverStall()
	}
	switch step.kind {
	case "Deliver":
		message := step.packet.message
		message.Body = slices.Clone(message.Body) // the packet may be delivered again
		if result := n.Deliver(n.node, message); step.packet.call != (callID{}) {
			n.world.sendReply(step.packet, result)
		}
	case "Submit":
		if n.Submit(n.node, step.argument) && n.Acknowledges {
			n.world.answer(step.argument, nil)
		}
	case "Query":
		if value, ok := n.Query(n.node); ok {
			n.world.answer(step.argument, &value)
		}
	case "Transfer":
		n.Transfer(n.node, step.argument)
	case "Compact":
		n.Compact(n.node)
	case "Reconfigure":
		n.Reconfigure(n.node, *step.change)
	default:
		failBinding("this library does not know the step %s", step.kind)
	}
}

// inBubble runs a job, waits until the node is idle, and reads it.
func (n *raftNode[N]) inBubble(job func()) {
	bubbles.seed, bubbles.onPanic, runningWaits = &n.seed, n.onPanic, &n.world.waits
	n.work <- job
	<-n.done
}

func (n *raftNode[N]) observe() {
	n.state = n.read()
	n.now, n.blocked = time.Unix(0, bubbles.now()), n.world.waits.longStacks()
	delay, exists := delayUntil(bubbles.nextTimer())
	n.isDue, n.next = exists && delay <= waitTime, 0
	if delay, exists := delayUntil(bubbles.liveTimer()); exists {
		n.next = int((delay + time.Millisecond - 1) / time.Millisecond)
	}
}

// onPanic never returns, because the runtime would then end the process.
func (n *raftNode[N]) onPanic(cause any) {
	text, _ := cause.(usageError)
	if text == "" && n.failure == "" {
		if own, isOwn := libraryPanic(); isOwn {
			bindingError = cmp.Or(bindingError, fmt.Sprintf("its library panics in %s: %v%s", own, cause, callStack()))
		}
	}
	n.failure = cmp.Or(n.failure, string(text), fmt.Sprintf("panic: %v%s", cause, callStack()))
	select {}
}

// libraryPanic reports whether the current panic arose in this library, or in a standard function that it called.
func libraryPanic() (place, bool) {
	stack := placesOf(callers())
	// The first frames handle the panic.
	for len(stack) > 0 && (isLibraryFile(stack[0].file) || stack[0].file == "<autogenerated>") {
		stack = stack[1:]
	}
	for _, p := range stack {
		if isUserFile(p.file) {
			break
		}
		if isLibraryFile(p.file) {
			return place{path.Base(p.function), path.Base(p.file), p.line}, true
		}
	}
	return place{}, false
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
		if (fired < minTickTimers || fired%16 == 0) && n.read() != n.state || !fireTimer() {
			return
		}
	}
}

// read returns the same pointer as long as the state is unchanged.
func (n *raftNode[N]) read() *RaftState {
	if len(n.world.held) > 0 || n.failure != "" {
		return nil
	}
	stalling := stalls.world
	stalls.world, trace.isMuted = nil, true
	n.await(n.CallTimeout/2, "Read is blocked. The node has a deadlock, or holds a lock while it waits. Read needs no lock", func() {
		if state := n.Read(n.node); !state.equals(n.latest) {
			n.latest = state.copyAfter(n.latest)
		}
	})
	stalls.world, trace.isMuted = stalling, false
	if len(n.world.held) > 0 {
		return nil
	}
	return n.latest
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
			n.failure = cmp.Or(n.failure, n.world.waits.explain(failure))
		}
	}
}

func (s *RaftState) equals(other *RaftState) bool {
	return s.Term == other.Term && s.Role == other.Role && s.CommitIndex == other.CommitIndex && s.SnapshotIndex == other.SnapshotIndex &&
		slices.Equal(s.Log, other.Log) && slices.Equal(s.OldMembers, other.OldMembers) &&
		(s.Members == nil) == (other.Members == nil) && slices.Equal(s.Members, other.Members) &&
		(s.Applied == nil) == (other.Applied == nil) && (s.Applied == nil || slices.Equal(*s.Applied, *other.Applied))
}

// copyAfter returns a copy that shares no memory with the node. It extends the lists of the previous copy, if it can.
func (s RaftState) copyAfter(previous *RaftState) *RaftState {
	s.Log, s.Members, s.OldMembers = copyList(s.Log, previous.Log), slices.Clone(s.Members), slices.Clone(s.OldMembers)
	if s.Applied != nil {
		var applied []string
		if previous.Applied != nil {
			applied = *previous.Applied
		}
		applied = copyList(*s.Applied, applied)
		s.Applied = &applied
	}
	return &s
}

func copyList[T comparable](list, previous []T) []T {
	if commonPrefix(list, previous) < len(previous) {
		return slices.Clone(list)
	}
	return append(previous, list[len(previous):]...)
}

// delayUntil ignores distant timers, which stand for "never" and could overflow the clock.
func delayUntil(timer int64) (delay time.Duration, exists bool) {
	delay = max(1, time.Duration(timer-bubbles.now()))
	return delay, timer != 0 && delay <= time.Hour
}

// fireTimer advances the clock to the next timer.
func fireTimer() bool {
	delay, exists := delayUntil(bubbles.nextTimer())
	if !exists {
		return false
	}
	time.Sleep(delay)
	bubbles.wait()
	return true
}
