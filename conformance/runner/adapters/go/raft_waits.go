//go:build go1.25

// A node's world knows which of its goroutines wait for a lock, and since when. In a trace, it can also say where they wait.

package lockstep

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"time"
)

// longWait is the virtual time after which a trace shows a wait.
const longWait = time.Second

// wait is a blocked attempt to take a lock, or a call that has not returned.
type wait struct {
	since  time.Time
	ended  chan struct{}
	stacks []string // the node's goroutines, once the wait has become long
}

// nodeWaits belongs to one life of a node. It needs no lock, because goroutines switch only where they block.
type nodeWaits struct {
	open  []*wait               // oldest first
	locks map[uintptr][]uintptr // the stack that took each held mutex, only in a trace
}

// runningWaits belongs to the node whose bubble runs.
var runningWaits *nodeWaits

func (n *nodeWaits) begin() *wait {
	w := &wait{since: time.Now(), ended: make(chan struct{})}
	n.open = append(n.open, w)
	return w
}

func (n *nodeWaits) end(w *wait) {
	close(w.ended)
	n.open = slices.DeleteFunc(n.open, func(other *wait) bool { return other == w })
}

// onLockWait is called by the runtime, which calls the result when the wait has ended.
func onLockWait() func() {
	waits := runningWaits
	w := waits.begin()
	return func() { waits.end(w) }
}

// onLock is called by the runtime in a trace.
func onLock(mutex uintptr, isTaken bool) {
	if isTaken {
		runningWaits.locks[mutex] = callers()
	} else {
		delete(runningWaits.locks, mutex)
	}
}

// longStacks describes the goroutines if one has long been blocked. The result is kept, because it is costly.
func (n *nodeWaits) longStacks() []string {
	if !trace.isOn || len(n.open) == 0 || time.Since(n.open[0].since) < longWait {
		return nil
	}
	if n.open[0].stacks == nil {
		n.open[0].stacks = n.stacks()
	}
	return n.open[0].stacks
}

// explain adds the stacks to the text of a failure.
func (n *nodeWaits) explain(failure string) string {
	return strings.Join(append([]string{failure}, n.stacks()...), "\n")
}

// stacks returns a line for each held lock, and for each place where goroutines are blocked. It must run in the node's bubble.
func (n *nodeWaits) stacks() (lines []string) {
	if !trace.isOn {
		return nil
	}
	for _, counters := range n.locks {
		if places := userPlaces(placesOf(counters)); len(places) > 0 {
			lines = append(lines, "a lock is still held that was taken in "+stackText(places))
		}
	}
	slices.Sort(lines)
	counts := map[string]int{}
	for _, g := range goroutinesOfBubble() {
		if places := userPlaces(g.stack); len(places) > 0 {
			counts[activityOf(g.state)+" in "+stackText(places)]++
		}
	}
	for _, text := range slices.Sorted(maps.Keys(counts)) {
		if counts[text] == 1 {
			lines = append(lines, "1 goroutine is "+text)
		} else {
			lines = append(lines, fmt.Sprintf("%d goroutines are %s", counts[text], text))
		}
	}
	return lines
}

func stackText(places []place) string {
	const shown = 3
	var texts []string
	for _, p := range places[:min(len(places), shown)] {
		texts = append(texts, p.String())
	}
	return strings.Join(texts, ", from ")
}

// activities translates the runtime's reasons for waiting.
var activities = map[string]string{
	"sync.Mutex.Lock":     "waiting for a lock",
	"sync.RWMutex.Lock":   "waiting for a lock",
	"sync.RWMutex.RLock":  "waiting for a read lock",
	"sync.Cond.Wait":      "waiting for a condition",
	"sync.WaitGroup.Wait": "waiting for a WaitGroup",
	"chan send":           "waiting to send on a channel",
	"chan receive":        "waiting to receive from a channel",
	"sleep":               "sleeping",
}

func activityOf(state string) string {
	return cmp.Or(activities[state], "waiting")
}

type goroutine struct {
	state string
	stack []place
}

var (
	goroutineHead  = regexp.MustCompile(`^goroutine \d+ \[([^,(\]]*).*, synctest bubble (\d+)`)
	goroutineFrame = regexp.MustCompile(`(?m)^(\S+)\([^()]*\)\n\t(.*):(\d+)`)
)

// goroutinesOfBubble reads the runtime's dump. That starts with the current goroutine, and has those of all earlier schedules too.
func goroutinesOfBubble() (found []goroutine) {
	dump := make([]byte, 1<<20)
	size := runtime.Stack(dump, true)
	for ; size == len(dump); size = runtime.Stack(dump, true) {
		dump = make([]byte, 4*len(dump))
	}
	bubble := ""
	for text := range strings.SplitSeq(string(dump[:size]), "\n\n") {
		head := goroutineHead.FindStringSubmatch(text)
		if head == nil || bubble != "" && head[2] != bubble {
			continue
		}
		bubble = head[2]
		g := goroutine{state: strings.TrimSpace(head[1])}
		for _, frame := range goroutineFrame.FindAllStringSubmatch(text, -1) {
			line, _ := strconv.Atoi(frame[3])
			g.stack = append(g.stack, place{frame[1], frame[2], line})
		}
		found = append(found, g)
	}
	return found
}
