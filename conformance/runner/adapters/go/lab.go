//go:build go1.25

// The files lab*.go are the adapter of `lockstep lab`. They use reflection, because the lab's types differ from year to year.

package lockstep

import (
	"io"
	"log"
	"os"
	"reflect"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Lab connects a solution of MIT's Raft lab to the Raft kit.
type Lab struct {
	// Make is the solution's Make(peers, me, persister, applyCh).
	Make any
	// Snapshots means that the service calls Snapshot.
	Snapshots bool
	// AsksToInstall means that the service calls CondInstallSnapshot before it loads a snapshot.
	AsksToInstall bool
	// IsLenient means that the service ignores a repeated command, and that a Raft may continue after a restart where it stopped.
	IsLenient bool
	// ReadsLog means that the solution has the method LockstepLog.
	ReadsLog bool
	// Prints is the file for the solution's output in the latest schedule. Without it, the output is discarded.
	Prints string

	places map[int]labPlace // of each command in the current cluster
}

// LabRaft has the methods that are the same in every year.
type LabRaft interface {
	Start(command any) (index, term int, isLeader bool)
	GetState() (term int, isLeader bool)
}

// LabSnapshotter is a solution with snapshots.
type LabSnapshotter interface {
	Snapshot(index int, snapshot []byte)
}

// LabInstaller is a solution of 2021 or 2022.
type LabInstaller interface {
	CondInstallSnapshot(term, index int, snapshot []byte) bool
}

// LabLogReader is a solution with the optional reader.
type LabLogReader interface {
	LockstepLog(entry func(term int, command any)) (snapshotIndex, commitIndex int, isCandidate bool)
}

// labNode is one life of a server.
type labNode struct {
	Lab
	world     *RaftWorld
	raft      LabRaft
	made      chan struct{} // closed when Make has returned
	persister reflect.Value
	service   *labService
	logField  labLogField

	state      RaftState
	reading    *wait     // not nil while GetState runs
	lastActive time.Time // when the server last made or answered a call
}

// Serve is like Raft.Serve.
func (lab Lab) Serve() {
	network := &labNetwork{}
	lab.places = map[int]labPlace{}
	var prints *os.File
	seedLabRandom()
	// A dependency's last words are discarded with all other output. Only println still reaches the kit.
	bubbles.onExit = func() { println("os.Exit was called. --prints shows the output before it" + callStack()) }
	adapter := Raft[*labNode]{
		Create: func(world *RaftWorld) *labNode {
			// The kit runs one cluster at a time, and creates its nodes in order.
			if world.Node < slices.Min(world.Peers) {
				network.values = nil
				clear(lab.places)
				prints.Close()
				prints = lab.redirectPrints()
			}
			return lab.start(world, network, reflect.New(reflect.TypeOf(lab.Make).In(2).Elem()), nil)
		},
		Restart: func(old *labNode, world *RaftWorld) *labNode {
			persister := old.persister
			// Without Copy, the old persister serves as well, because the old goroutines never run again.
			if method := persister.MethodByName("Copy"); method.IsValid() {
				persister = method.Call(nil)[0]
			}
			return lab.start(world, network, persister, old.service.history())
		},
		Deliver:    network.deliver,
		Submit:     (*labNode).submit,
		Read:       (*labNode).read,
		HiddenLog:  !lab.ReadsLog,
		GuessedLog: !lab.ReadsLog,
		// Calls have their own timeouts, so this only lets read wait long enough to explain a deadlock.
		CallTimeout: 4 * labDeadlockTime,
	}
	if lab.Snapshots {
		adapter.Compact = func(n *labNode) { n.service.requestSnapshot() }
	}
	adapter.Serve()
}

func (lab Lab) redirectPrints() *os.File {
	path := lab.Prints
	if path == "" {
		path = os.DevNull
	}
	file, err := os.Create(path)
	if err != nil {
		panic(usageError(err.Error()))
	}
	// A global logger may have kept these pointers.
	*os.Stdout, *os.Stderr = *file, *file
	log.SetOutput(file)
	if lab.Prints == "" {
		log.SetOutput(io.Discard) // saves the formatting too
	}
	return file
}

func (lab Lab) start(world *RaftWorld, network *labNetwork, persister reflect.Value, earlier []int) *labNode {
	n := &labNode{Lab: lab, world: world, persister: persister, made: make(chan struct{})}
	n.state = RaftState{Role: "follower", Applied: &[]string{}}
	names := append([]string{world.Node}, world.Peers...)
	slices.Sort(names)
	signature := reflect.TypeOf(lab.Make)
	peers := reflect.MakeSlice(signature.In(0), len(names), len(names))
	for i, name := range names {
		call := func(method string, args, reply any) bool { return network.call(n, name, method, args, reply) }
		end := reflect.New(peers.Type().Elem().Elem())
		// `lockstep lab` has added this field to its copy of labrpc.ClientEnd.
		end.Elem().FieldByName("LockstepCall").Set(reflect.ValueOf(call))
		peers.Index(i).Set(end)
	}
	applyCh := reflect.MakeChan(reflect.ChanOf(reflect.BothDir, signature.In(3).Elem()), 0)
	n.service = startLabService(n, applyCh, earlier)
	me := reflect.ValueOf(slices.Index(names, world.Node)).Convert(signature.In(1))
	n.raft = reflect.ValueOf(lab.Make).Call([]reflect.Value{peers, me, persister, applyCh})[0].Interface().(LabRaft)
	n.logField = findLabLog(reflect.TypeOf(n.raft), labLogDepth)
	close(n.made)
	return n
}

// submit turns the kit's c7 into 7, because some solutions rely on the integers of the course's tests.
func (n *labNode) submit(command string) bool {
	number, err := strconv.Atoi(strings.TrimPrefix(command, "c"))
	if err != nil {
		panic(usageError("the lab's adapter does not know the command " + command))
	}
	<-n.made
	index, term, isLeader := n.raft.Start(number)
	if isLeader {
		n.places[number] = labPlace{index, term}
	}
	return isLeader
}

// labNumber returns 0 for anything but a submitted command.
func labNumber(command any) int {
	number, _ := command.(int)
	return max(number, 0)
}

func labCommand(number int) string {
	if number == 0 {
		return ""
	}
	return "c" + strconv.Itoa(number)
}

// read returns the previous state while GetState is blocked, because a solution may hold its lock while it sleeps or calls.
func (n *labNode) read() RaftState {
	if n.reading == nil {
		n.reading = n.world.waits.begin()
		go func() {
			n.state = n.currentState()
			n.world.waits.end(n.reading)
			n.reading = nil
		}()
		// In the patched runtime, this returns when all other goroutines are blocked.
		runtime.Gosched()
	}
	n.checkDeadlock()
	return n.state
}

func (n *labNode) currentState() RaftState {
	term, isLeader := n.raft.GetState()
	applied := n.service.applied
	// Some solutions start at term -1.
	state := RaftState{Term: max(term, 0), Role: "follower", Applied: &applied, SnapshotIndex: n.service.snapshotIndex}
	isCandidate := false
	if n.ReadsLog {
		state.SnapshotIndex, state.CommitIndex, isCandidate = n.raft.(LabLogReader).LockstepLog(func(term int, command any) {
			state.Log = append(state.Log, RaftEntry{Term: term, Command: labCommand(labNumber(command))})
		})
	} else {
		state.Log, state.CommitIndex = n.guessLog(), len(n.service.numbers)
	}
	if isLeader {
		state.Role = "leader"
	} else if isCandidate {
		state.Role = "candidate"
	}
	return state
}
