// A node that is no Raft. Each command uses one part of the adapter, and sends the result to n2.
package main

import (
	"fmt"
	"log"
	"math/rand"
	rand2 "math/rand/v2"
	"os"
	"runtime"
	"slices"
	"strings"
	"sync"
	"time"

	"lockstep"
)

// built is set by a build flag, or by a file of an overlay.
var built = "plain"

type node struct {
	*lockstep.RaftWorld
	sync.Mutex
	connection sync.Mutex
	ballast    []byte
	numbers    map[int]int
	state      lockstep.RaftState
}

func (n *node) tell(values ...any) { n.Send("n2", "", fmt.Sprint(values...)) }

func (n *node) submit(command string) bool {
	switch name, argument, _ := strings.Cut(command, " "); name {
	case "call":
		n.connection.Lock()
		defer n.connection.Unlock()
		start, reply := time.Now(), ""
		err := n.Call("n2", argument, "request", &reply)
		n.tell(reply, " ", err, time.Since(start))
	case "send":
		n.Send("n1", argument, argument)
	case "show":
		n.state = lockstep.RaftState{Log: n.state.Log[:0], Applied: &[]string{}}
		for _, word := range strings.Fields(argument) {
			n.state.Log = append(n.state.Log, lockstep.RaftEntry{Term: 1, Command: word})
			*n.state.Applied = append(*n.state.Applied, word)
		}
	case "impatient":
		time.AfterFunc(time.Millisecond, func() {}).Stop()
		n.tell(n.CallWithin(50*time.Millisecond, "n2", "", "request", nil))
	case "misapply":
		n.Misapplied(argument)
	case "synchronize":
		n.synchronize()
	case "background":
		go n.synchronize()
	case "misuse":
		n.misuse(argument)
	case "built":
		n.tell(built)
	case "exit":
		os.Exit(3)
	case "random":
		n.chooseRandomly()
	case "panic":
		go func() { panic("in the background") }()
	case "deadlock":
		n.Lock()
	case "grow":
		n.ballast = make([]byte, 200<<20)
	case "goroutines":
		n.tell(runtime.NumGoroutine())
	case "keys":
		n.tell(n.Disk.Keys())
	default:
		n.Disk.Set(command, true)
		n.Disk.Sync()
	}
	return true
}

func (n *node) chooseRandomly() {
	ready, numbers := make(chan int), map[int]int{}
	n.numbers = numbers
	close(ready)
	for i := range 30 {
		select {
		case <-ready:
			numbers[i] = rand.Int()
		case <-ready:
			numbers[i] = rand2.Int()
		}
	}
	for _, number := range numbers {
		time.AfterFunc(time.Second, func() { n.tell(number) })
	}
}

// synchronize has seven stall points. The words show how far it has come.
func (n *node) synchronize() {
	var shared sync.RWMutex
	queue := make(chan int, 100)
	n.Lock()   // no point, because it is the handler's first
	queue <- 0 // no point under a lock
	n.Unlock()
	log.New(queueWriter(queue), "", 0).Print("nor under a lock of the standard library")
	n.tell("lock")
	n.Lock()
	n.tell("read")
	n.Unlock()
	shared.RLock()
	queue <- 0
	shared.RUnlock()
	n.tell("write")
	shared.Lock()
	n.tell("select")
	shared.Unlock()
	select {
	case queue <- 0:
	case <-make(chan int):
	}
	n.tell("loop")
	for range 10 {
		queue <- 0
	}
	n.tell("end")
}

type queueWriter chan int

func (queue queueWriter) Write(text []byte) (int, error) {
	queue <- 0
	return len(text), nil
}

func (n *node) misuse(part string) {
	defer func() { _ = recover() }()
	switch part {
	case "encode":
		n.Send("n2", "Vote", func() {})
	case "decode":
		lockstep.Message{Method: "Vote", Body: []byte("true")}.Decode(new(int))
	case "dispatch":
		lockstep.Message{Method: "Vote"}.Dispatch(n)
	case "receiver":
		n.Send("n9", "Vote", 0)
	case "set":
		n.Disk.Set("log", func() {})
	case "get":
		n.Disk.Set("log", true)
		n.Disk.Get("log", new(int))
	}
}

func main() {
	lockstep.Raft[*node]{
		Create: func(world *lockstep.RaftWorld) *node { return &node{RaftWorld: world} },
		Deliver: func(n *node, m lockstep.Message) any {
			go n.tell("after ", m.Method)
			n.tell(m.Method)
			return m.Method
		},
		NoStalls:    slices.Contains(os.Args, "no-stalls"),
		Submit:      (*node).submit,
		Query:       func(*node) (string, bool) { return "c1", true },
		Transfer:    func(n *node, to string) { n.tell(to) },
		Compact:     func(n *node) { n.tell("compact") },
		Reconfigure: func(n *node, change lockstep.Reconfiguration) { n.tell(change) },
		Read: func(n *node) lockstep.RaftState {
			n.Lock()
			defer n.Unlock()
			return n.state
		},
	}.Serve()
}
