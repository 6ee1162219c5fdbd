//go:build go1.25

package lockstep

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"slices"
	"strings"
	"syscall"
	"time"
)

// Raft connects a node of type N to the Raft kit. The node may use goroutines, mutexes, channels and timers, but no real I/O.
// Each function runs in a new goroutine of the node, on the node's virtual clock, and may block. A panic is reported as a bug.
// A crash freezes the node's goroutines, so the node needs no shutdown, and nodes must not share locks or channels.
type Raft[N any] struct {
	// Create starts a node from world.Disk, which is empty at first. It is also called after a crash, unless Restart is set.
	Create func(world *RaftWorld) N
	// Deliver hands over a message, and returns the reply to a call. If the reply is an error, the call fails.
	Deliver func(node N, message Message) any
	// Submit gives the node a command. The result matters only with Acknowledges.
	Submit func(node N, command string) bool
	// Read runs while all other goroutines are blocked, so it needs no lock. It is not called while a pause or a stall is held.
	Read func(node N) RaftState

	// The other fields are optional.

	// Acknowledges means that Submit returns true only when the command is committed. Followers then get commands too.
	Acknowledges bool
	// Restart starts a node from storage other than world.Disk. The old node may hold its locks for ever.
	Restart func(old N, world *RaftWorld) N
	// Query is a linearizable read of the last command in the state machine, which is "" at first.
	Query func(node N) (command string, ok bool)
	// Transfer asks a leader to hand over.
	Transfer func(node N, to string)
	// Compact asks a node to take a snapshot and trim its log.
	Compact func(node N)
	// Reconfigure asks a leader to add or remove a voter. Read must then return Members.
	Reconfigure func(node N, change Reconfiguration)
	// CallTimeout is the virtual time after which a call fails. The default is one second.
	CallTimeout time.Duration
	// HiddenLog means that Read cannot see Log and CommitIndex. It must then return Applied, and the rules about logs are not checked.
	HiddenLog bool
	// GuessedLog adds to HiddenLog that Log and CommitIndex are a guess, which steers the search and is never judged.
	GuessedLog bool
	// NoStalls lets each goroutine run until it blocks, for an adapter whose goroutines share a node without a lock. It hides races.
	NoStalls bool
}

// RaftState is the state that the kit checks.
type RaftState struct {
	Term int `json:"term"`
	// Role is follower, precandidate, candidate or leader.
	Role        string      `json:"role"`
	Log         []RaftEntry `json:"log"`
	CommitIndex int         `json:"commitIndex"`
	// SnapshotIndex counts the entries before Log.
	SnapshotIndex int `json:"snapshotIndex,omitzero"`
	// Applied lists the applied commands. Without it, the binding needs "applied": false.
	// It is a pointer, because "not reported" differs from "none".
	Applied *[]string `json:"applied,omitzero"`
	// Members lists the voters. OldMembers is set only during joint consensus.
	Members    []string `json:"members,omitzero"`
	OldMembers []string `json:"oldMembers,omitempty"`
}

// RaftEntry contains a command exactly as it was submitted, or "" for any other entry.
type RaftEntry struct {
	Term    int    `json:"term"`
	Command string `json:"command"`
}

// Reconfiguration asks to "add" or "remove" Member. Members lists the voters after the change.
type Reconfiguration struct {
	Change, Member string
	Members        []string
}

// Serve answers requests on stdin until stdin ends. Call it from main, and start the program with `go run`.
// The program is started several times, so main should do nothing else.
func (r Raft[N]) Serve() {
	var err error
	switch {
	case r.Create == nil || r.Deliver == nil || r.Submit == nil || r.Read == nil:
		err = errors.New("a Raft needs Create, Deliver, Submit and Read")
	case bubbles.run == nil:
		_, caller, _, _ := runtime.Caller(1)
		err = runPatched(filepath.Dir(caller))
	default:
		err = r.serve()
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "lockstep:", err)
		os.Exit(1)
	}
}

func (r Raft[N]) serve() error {
	runtime.GOMAXPROCS(1)
	// A garbage collection would reorder the goroutines, so it is only a last resort. See renewProcess.
	debug.SetGCPercent(-1)
	debug.SetMemoryLimit(16 * maxMemory)
	hasBubbles = true
	r.CallTimeout = cmp.Or(r.CallTimeout, time.Second)
	// A global logger may have kept the pointer, so the file behind it is replaced.
	replies := *os.Stdout
	*os.Stdout = *os.Stderr
	bubbles.onStall, bubbles.onLockWait, bubbles.isUserCode = stalls.reach, onLockWait, isUserCode
	requests := io.MultiReader(strings.NewReader(os.Getenv(requestVariable)), os.Stdin)
	server := raftServer[N]{raft: r, in: bufio.NewReader(requests), out: bufio.NewWriterSize(&replies, 1<<16), nodes: map[string]*raftNode[N]{}}
	return server.run()
}

func (r Raft[N]) supports() []string {
	features := []string{"clock", "overlap", "time"}
	for name, isSet := range map[string]bool{"acknowledges": r.Acknowledges, "query": r.Query != nil, "transfer": r.Transfer != nil,
		"compact": r.Compact != nil, "reconfigure": r.Reconfigure != nil, "hiddenLog": r.HiddenLog, "stall": !r.NoStalls,
		"guessedLog": r.HiddenLog && r.GuessedLog} {
		if isSet {
			features = append(features, name)
		}
	}
	slices.Sort(features)
	return features
}

const (
	maxMemory       = 128 << 20
	requestVariable = "LOCKSTEP_GO_REQUEST"
)

// renewProcess replaces a large process with a new one, which answers the request. Go has no other way to free frozen goroutines.
func renewProcess(request string) {
	memory := []metrics.Sample{{Name: "/memory/classes/total:bytes"}}
	if metrics.Read(memory); memory[0].Value.Uint64() < maxMemory {
		return
	}
	if program, err := os.Executable(); err == nil && os.Setenv(requestVariable, request) == nil {
		_ = syscall.Exec(program, os.Args, os.Environ())
	}
	// Windows cannot replace a process, so only the garbage is freed there.
	debug.SetGCPercent(100)
	debug.SetMemoryLimit(1 << 62)
}
