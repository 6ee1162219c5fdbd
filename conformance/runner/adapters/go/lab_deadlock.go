//go:build go1.25

// A correct solution may block for long, because it may sleep or call under a lock. So a blocked server is only a suspect.
// It then gets more time, and has a deadlock if the same wait still has not ended.

package lockstep

import "time"

// labDeadlockTime is longer than four calls that fail one after the other.
const labDeadlockTime = 30 * time.Second

// checkDeadlock panics with the stacks of the server's goroutines.
func (n *labNode) checkDeadlock() {
	suspect, text := n.suspectWait()
	if suspect == nil {
		return
	}
	select {
	case <-suspect.ended:
	case <-time.After(labDeadlockTime):
		panic(usageError(n.world.waits.explain("deadlock: " + text)))
	}
}

func (n *labNode) suspectWait() (*wait, string) {
	open, service := n.world.waits.open, n.service
	if len(open) == 0 {
		return nil, ""
	}
	// Without a timer, the server's clock would never show how long it has waited.
	_, hasTimer := delayUntil(bubbles.liveTimer())
	isOld := func(since time.Time) bool { return !hasTimer || time.Since(since) > labDeadlockTime }
	inCall := service.method + " does not return, and the service cannot read applyCh during that call"
	switch {
	case service.calling != nil && n.reading != nil:
		return n.reading, inCall
	case service.calling != nil && isOld(service.calling.since):
		return service.calling, inCall
	case n.reading != nil && isOld(n.reading.since):
		return n.reading, "GetState does not return"
	// A lock for one peer may be held for as long as that peer is unreachable, so the whole server must have stopped.
	case isOld(open[0].since) && isOld(n.lastActive):
		return open[0], "a goroutine never gets its lock, and the server does nothing"
	}
	return nil, ""
}
