//go:build go1.25

// The kit repeats a finding with a trace, so that its report can name the functions that ran in each step. A function shows
// itself when it takes a lock, sends on a channel or calls another node. The search runs without a trace, which would be slow.

package lockstep

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
)

// stepTrace collects the places of the current step.
type stepTrace struct {
	isOn    bool
	isMuted bool // while the node is read
	visits  []visit
	delayed string // the place at which a goroutine was stalled
}

// visit is the first place of one function.
type visit struct {
	place
	time   int64
	isCall bool
}

// place is a line of the user's code.
type place struct {
	function, file string
	line           int
}

var trace stepTrace

func (t *stepTrace) startStep() {
	t.visits, t.delayed = nil, ""
}

// noteSync records the function that takes a lock or sends. The course's persister has a lock too, but its caller matters more.
func (t *stepTrace) noteSync() {
	places := slices.DeleteFunc(t.stack(), func(p place) bool { return p.file == "persister.go" })
	if len(places) > 0 {
		t.add(places[0], false)
	}
}

func (t *stepTrace) noteDelay() {
	if places := t.stack(); len(places) > 0 {
		t.delayed = places[0].String()
	}
}

// noteCall prefers the second function, because the first one is usually a wrapper such as sendRequestVote.
func (t *stepTrace) noteCall() {
	if places := t.stack(); len(places) > 0 {
		t.add(places[min(1, len(places)-1)], true)
	}
}

func (t *stepTrace) stack() []place {
	if !t.isOn || t.isMuted {
		return nil
	}
	return userPlaces(placesOf(callers()))
}

// add forgets what ran at an earlier time without a call. Such a function has only polled, because a step ends at the first effect.
func (t *stepTrace) add(p place, isCall bool) {
	now := bubbles.now()
	t.visits = slices.DeleteFunc(t.visits, func(v visit) bool { return v.time < now && !v.isCall })
	if at := slices.IndexFunc(t.visits, func(v visit) bool { return v.function == p.function }); at >= 0 {
		t.visits[at].isCall = t.visits[at].isCall || isCall
	} else {
		t.visits = append(t.visits, visit{p, now, isCall})
	}
}

func (t *stepTrace) places() (texts []string) {
	for _, v := range t.visits {
		texts = append(texts, v.String())
	}
	return texts
}

func (p place) String() string {
	return fmt.Sprintf("%s (%s:%d)", p.function, p.file, p.line)
}

func callers() []uintptr {
	counters := make([]uintptr, 64)
	return counters[:runtime.Callers(2, counters)]
}

func placesOf(counters []uintptr) (places []place) {
	frames := runtime.CallersFrames(counters)
	for frame, _ := frames.Next(); frame.PC != 0; frame, _ = frames.Next() {
		places = append(places, place{frame.Function, frame.File, frame.Line})
	}
	return places
}

var (
	// functionName finds "start" in "6.5840/raft.(*Raft).start.func1".
	functionName = regexp.MustCompile(`([^./]+)(\.(func|gowrap|deferwrap)?\d+)*$`)
	lockWrapper  = regexp.MustCompile(`(?i)^lock|lock$`)
)

// userPlaces keeps the user's part of a stack, innermost first. It prefers the working directory to dependencies.
func userPlaces(stack []place) []place {
	folder, _ := os.Getwd()
	var own, others []place
	for _, p := range stack {
		name := functionName.FindStringSubmatch(strings.ReplaceAll(p.function, "[...]", ""))
		if name == nil || !isUserFile(p.file) {
			continue
		}
		if relative, err := filepath.Rel(folder, p.file); err == nil && filepath.IsLocal(relative) {
			own = append(own, place{name[1], filepath.ToSlash(relative), p.line})
		} else {
			others = append(others, place{name[1], filepath.Base(p.file), p.line})
		}
	}
	if len(own) == 0 {
		own = others
	}
	for len(own) > 1 && lockWrapper.MatchString(own[0].function) {
		own = own[1:]
	}
	return own
}
