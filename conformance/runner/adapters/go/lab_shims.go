//go:build go1.25

// These shims make common habits work with a virtual clock and a seed. `lockstep lab` adds the calls to its copy of a solution.

package lockstep

import (
	cryptorand "crypto/rand"
	"math/rand"
	"time"
)

// labRandom follows the seed of the node that is running.
type labRandom struct{}

func (labRandom) Int63() int64 { return rand.Int63() }
func (labRandom) Seed(int64)   {}

func (labRandom) Read(bytes []byte) (int, error) {
	for i := range bytes {
		bytes[i] = byte(rand.Uint32())
	}
	return len(bytes), nil
}

var labHasStarted bool

// seedLabRandom replaces crypto/rand, because some solutions choose their timeouts with it.
func seedLabRandom() {
	cryptorand.Reader, labHasStarted = labRandom{}, true
}

// LabSource wraps rand.NewSource. A source in a global variable would outlive its schedule, so it follows the node's seed instead.
func LabSource(newSource func(int64) rand.Source) func(int64) rand.Source {
	if labHasStarted {
		return newSource
	}
	return func(int64) rand.Source { return labRandom{} }
}

// LabLate adds the timers' lateness to a time whose Unix value is used.
func LabLate(t time.Time) time.Time {
	return t.Add(time.Duration(bubbles.lateness))
}

// LabNoisy varies the digits below a millisecond, which a virtual clock would keep the same.
func LabNoisy(t time.Time) time.Time {
	const prime = 104_729
	return t.Add(time.Duration(bubbles.lateness*prime) % time.Millisecond)
}

// LabLoop lets time pass in a loop that waits without blocking. Such a loop would otherwise stop the virtual clock for ever.
type LabLoop struct {
	now    time.Time
	rounds int // the rounds since the clock last moved
	isBusy bool
}

// Next runs after each round of the loop.
func (loop *LabLoop) Next() {
	const roundsUntilBusy, roundsWhenBusy, sleep = 2000, 10, 5 * time.Millisecond
	if now := time.Now(); !now.Equal(loop.now) {
		loop.now, loop.rounds = now, 0
	}
	loop.rounds++
	if loop.rounds > roundsUntilBusy || loop.isBusy && loop.rounds > roundsWhenBusy {
		loop.isBusy = true
		time.Sleep(sleep)
	}
}
