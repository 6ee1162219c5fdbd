// A node that is no Raft. Each command uses one part of the adapter, and sends the result to n2.
package main

import (
	"fmt"
	"math/rand"
	rand2 "math/rand/v2"
	"runtime"
	"sync"
	"time"

	"lockstep"
)

type node struct {
	*lockstep.RaftWorld
	sync.Mutex
	connection sync.Mutex
	ballast    []byte
	numbers    map[int]int
}

func (n *node) tell(values ...any) { n.Send("n2", "", fmt.Sprint(values...)) }

func (n *node) submit(command string) bool {
	switch command {
	case "call":
		n.connection.Lock()
		defer n.connection.Unlock()
		start, reply := time.Now(), ""
		err := n.Call("n2", "", "request", &reply)
		n.tell(reply, err, time.Since(start))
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

func main() {
	lockstep.Raft[*node]{
		Create: func(world *lockstep.RaftWorld) *node { return &node{RaftWorld: world} },
		Deliver: func(n *node, m lockstep.Message) any {
			go n.tell("after ", m.Method)
			n.tell(m.Method)
			return nil
		},
		Submit:      (*node).submit,
		Query:       func(*node) (string, bool) { return "c1", true },
		Transfer:    func(n *node, to string) { n.tell(to) },
		Compact:     func(n *node) { n.tell("compact") },
		Reconfigure: func(n *node, change lockstep.Reconfiguration) { n.tell(change) },
		Read: func(n *node) lockstep.RaftState {
			n.Lock()
			defer n.Unlock()
			return lockstep.RaftState{Role: "follower"}
		},
	}.Serve()
}
