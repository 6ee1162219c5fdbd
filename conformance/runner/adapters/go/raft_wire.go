//go:build go1.25

// This file speaks the packed protocol, which packed.ts in the Raft kit describes. It replaces the JSON requests of other adapters,
// because coding them took longer than the steps.

package lockstep

import (
	"bufio"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
)

const packedVersion = 1

// raftReply has the parts of a reply that most steps lack.
type raftReply struct {
	Lockstep     int            `json:"lockstep"`
	Error        string         `json:"error,omitempty"`
	BindingError string         `json:"bindingError,omitempty"`
	Supports     []string       `json:"supports,omitempty"`
	Answers      []clientAnswer `json:"answers,omitempty"`
	Misapplied   string         `json:"misapplied,omitempty"`
	// State is nil if nothing has changed. Its Log and Applied leave out the first KeptLog and KeptApplied items, which the kit has.
	State       *RaftState `json:"state,omitempty"`
	KeptLog     int        `json:"keptLog,omitempty"`
	KeptApplied int        `json:"keptApplied,omitempty"`
	// Trace is set if the kit has asked for it.
	Trace *replyTrace `json:"trace,omitempty"`
}

type replyTrace struct {
	Functions []string `json:"functions,omitempty"`
	Delayed   string   `json:"delayed,omitempty"`
	Blocked   []string `json:"blocked,omitempty"`
}

// raftServer answers the kit's requests for one cluster at a time.
type raftServer[N any] struct {
	raft    Raft[N]
	in      *bufio.Reader
	out     *bufio.Writer
	nodes   map[string]*raftNode[N]
	packets []packet // all that the cluster has sent; the kit refers to them by position
	reply   raftReply
}

func (s *raftServer[N]) run() error {
	for {
		line, err := s.in.ReadString('\n')
		if err == io.EOF {
			return nil
		}
		if err == nil {
			err = s.answer(line)
		}
		// The replies to a batch share one write.
		if err == nil && s.in.Buffered() == 0 {
			err = s.out.Flush()
		}
		if err != nil {
			return err
		}
	}
}

func (s *raftServer[N]) answer(line string) error {
	if strings.HasPrefix(line, `{"lockstep"`) {
		_, err := fmt.Fprintf(s.out, "\n{\"lockstep\":%d,\"packed\":%d}\n", version, packedVersion)
		return err
	}
	if strings.HasPrefix(line, "{") {
		return errors.New(`this library needs "kit": "raft" in the binding, and a Lockstep that is as new as the library`)
	}
	request, isLate := strings.CutSuffix(strings.TrimSuffix(line, "\n"), "\tlate")
	bubbles.isLate = isLate
	rest := fields(request)
	name, kind := rest.text(), rest.text()
	s.reply, bindingError = raftReply{Lockstep: version}, ""
	if kind == "Create" {
		stalls.inHandlers = rest.number() == 1
		names := rest.list()
		if trace.isOn, bubbles.onLock = rest.text() == "trace", nil; trace.isOn {
			bubbles.onLock = onLock
		}
		s.create(name, names, line)
	} else {
		s.nodes[name].step(s.decodeStep(kind, rest))
	}
	s.report(s.nodes[name])
	return nil
}

func (s *raftServer[N]) create(name string, names []string, request string) {
	// The kit creates the nodes of a cluster in order.
	if name == names[0] {
		if len(s.nodes) > 0 && s.in.Buffered() == 0 {
			renewProcess(request)
		}
		s.packets, bubbles.lateness = s.packets[:0], 0
	}
	s.nodes[name] = newRaftNode(s.raft, name, slices.DeleteFunc(names, func(other string) bool { return other == name }))
	s.reply.Supports = s.raft.supports()
}

func (s *raftServer[N]) decodeStep(kind string, rest fields) *raftStep {
	step := &raftStep{kind: kind, after: rest.number(), pause: rest.number(), stall: rest.number(), overlaps: rest.number() == 1}
	switch kind {
	case "Deliver":
		step.packet = &s.packets[rest.number()]
	case "Reconfigure":
		step.change = &Reconfiguration{Change: rest.text(), Member: rest.text(), Members: rest.list()}
	default:
		step.argument = rest.text()
	}
	return step
}

// report writes the reply to a step. The writer keeps any error for Flush.
func (s *raftServer[N]) report(n *raftNode[N]) {
	r, w := &s.reply, n.world
	r.Error, r.BindingError, r.Misapplied, r.Answers = n.failure, bindingError, w.misapplied, w.answers
	if n.state != nil && n.state != n.reported {
		r.setChanges(n.reported, *n.state)
		n.reported = n.state
	}
	if trace.isOn {
		r.Trace = &replyTrace{trace.places(), trace.delayed, n.blocked}
	}
	// The first newline ends any line that a logger left unfinished on the original stdout.
	line := r.appendJSON(append(s.out.AvailableBuffer(), '\n'))
	for _, number := range []int{w.pauses, len(w.held), stalls.reached, n.next} {
		line = strconv.AppendInt(append(line, '\t'), int64(number), 10)
	}
	line = strconv.AppendBool(append(line, '\t'), n.isDue)
	slices.SortStableFunc(w.sent, func(a, b packet) int { return cmp.Compare(a.to, b.to) })
	for _, p := range w.sent {
		line = append(append(line, '\t'), p.to...)
		line = strconv.AppendInt(append(line, '\t'), int64(len(s.packets)), 10)
		line = p.message.appendJSON(append(line, '\t'))
		s.packets = append(s.packets, p)
	}
	w.sent = w.sent[:0]
	_, _ = s.out.Write(append(line, '\n'))
}

func (r *raftReply) appendJSON(text []byte) []byte {
	if r.State == nil && r.Trace == nil && r.Supports == nil && r.Answers == nil && r.Error == "" && r.BindingError == "" && r.Misapplied == "" {
		return append(text, `{"lockstep":1}`...)
	}
	return append(text, encode(r)...)
}

func (r *raftReply) setChanges(old *RaftState, state RaftState) {
	r.State = &state
	if old == nil {
		return
	}
	r.KeptLog = commonPrefix(old.Log, state.Log)
	state.Log = state.Log[r.KeptLog:]
	if old.Applied != nil && state.Applied != nil {
		r.KeptApplied = commonPrefix(*old.Applied, *state.Applied)
		tail := (*state.Applied)[r.KeptApplied:]
		state.Applied = &tail
	}
}

func commonPrefix[T comparable](a, b []T) (length int) {
	for length < min(len(a), len(b)) && a[length] == b[length] {
		length++
	}
	return length
}

var encodedMethods = map[string]json.RawMessage{}

// appendJSON gives the same text as json.Marshal, which would parse the body again.
func (m Message) appendJSON(text []byte) []byte {
	if m.Error != nil {
		return append(text, encode(m)...)
	}
	text = append(text, '{')
	if m.Method != "" {
		if encodedMethods[m.Method] == nil {
			encodedMethods[m.Method] = fmt.Appendf(nil, `"method":%s,`, encode(m.Method))
		}
		text = append(text, encodedMethods[m.Method]...)
	}
	text = append(text, `"body":`...)
	return append(append(text, m.Body...), '}')
}

// fields is the unread part of a request, whose fields are separated by tabs.
type fields string

func (f *fields) text() string {
	first, rest, _ := strings.Cut(string(*f), "\t")
	*f = fields(rest)
	return first
}

func (f *fields) list() []string {
	return strings.Split(f.text(), ",")
}

func (f *fields) number() int {
	number, err := strconv.Atoi(f.text())
	if err != nil {
		panic(fmt.Sprint("invalid request: ", err))
	}
	return number
}
