// Implements Counters.tla. The argument "copy" adds a copy function.
package main

import (
	"os"
	"slices"

	"counters/lockstep"
)

type constants struct{ N, Limit int }

type action struct{ I int }

type counters struct {
	Counts []int `json:"counts"`
	limit  int
}

func main() {
	adapter := lockstep.Adapter[constants, *counters, action]{
		Create: func(c constants, _ *lockstep.World) *counters { return &counters{make([]int, c.N), c.Limit} },
		Act: func(c *counters, a action, _ *lockstep.World) {
			c.Counts[a.I-1] = min(c.Counts[a.I-1]+1, c.limit)
		},
		Read: func(c *counters) any { return c },
		Key:  lockstep.DeepKey[*counters](),
	}
	if slices.Contains(os.Args, "copy") {
		adapter.Copy = func(c *counters) *counters { return &counters{slices.Clone(c.Counts), c.limit} }
	}
	adapter.Serve()
}
