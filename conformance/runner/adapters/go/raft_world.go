//go:build go1.25

package lockstep

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"sync"
	"time"
)

// RaftWorld is a node's network and storage, until the node crashes.
type RaftWorld struct {
	Node string
	// Peers lists the other nodes.
	Peers []string
	Disk  *Disk

	life        int // counts the restarts
	callTimeout time.Duration
	receivers   []string // all nodes, because the node may change Peers

	mutex    sync.Mutex
	sent     []packet
	answers  []clientAnswer
	calls    map[callID]chan *packet
	lastCall int
	pauses   int // the number of pauses in this step
	holdAt   int // the number of the pause to hold
	held     []chan struct{}

	misapplied string
	waits      nodeWaits
}

// Message is what a node gave to Send or Call.
type Message struct {
	From   string          `json:"-"`
	Method string          `json:"method,omitempty"`
	Body   json.RawMessage `json:"body,omitempty"`
	// Error is set only in the reply to a failed call.
	Error *string `json:"error,omitempty"`
}

// packet is a message in the network.
type packet struct {
	to      string
	message Message
	call    callID // zero for a message from Send
	isReply bool
}

// callID matches a reply to its call.
type callID struct{ life, number int }

type clientAnswer struct {
	ID    string  `json:"id"`
	Value *string `json:"value,omitempty"`
}

// ErrTimeout is the error of a call without a reply.
var ErrTimeout = errors.New("the call timed out")

func newMessage(method string, body any) Message {
	return Message{Method: method, Body: encodeNamed("the message", method, body)}
}

// Decode stores the body in the value that the pointer refers to.
func (m Message) Decode(pointer any) {
	decodeNamed("the message", m.Method, m.Body, pointer)
}

// Dispatch calls a method in the style of net/rpc, and returns its reply or its error.
// For "Vote" or "Raft.Vote", it calls receiver.Vote(args, &reply).
func (m Message) Dispatch(receiver any) any {
	method := m.methodOf(receiver)
	args, reply := reflect.New(method.Type().In(1)), reflect.New(method.Type().In(2).Elem())
	m.Decode(args.Interface())
	for _, result := range method.Call([]reflect.Value{reflect.ValueOf(receiver), args.Elem(), reply}) {
		if err, failed := result.Interface().(error); failed {
			return err
		}
	}
	return reply.Interface()
}

type methodKey struct {
	receiver reflect.Type
	name     string
}

// methods is a cache, because MethodByName takes longer than most handlers.
var methods sync.Map

// methodOf returns a function whose first parameter is the receiver.
func (m Message) methodOf(receiver any) reflect.Value {
	key := methodKey{reflect.TypeOf(receiver), m.Method[strings.LastIndex(m.Method, ".")+1:]}
	if known, exists := methods.Load(key); exists {
		return known.(reflect.Value)
	}
	method, exists := key.receiver.MethodByName(key.name)
	if !exists || method.Type.NumIn() != 3 || method.Type.In(2).Kind() != reflect.Pointer {
		failBinding("cannot deliver the message %q, because %T has no method %s(args, *reply)", m.Method, receiver, key.name)
	}
	methods.Store(key, method.Func)
	return method.Func
}

// Send sends the body as JSON, and expects no reply. The method may be empty.
func (w *RaftWorld) Send(to, method string, body any) {
	w.post(packet{to: to, message: newMessage(method, body)})
}

// Call sends the arguments as JSON, and blocks until it can decode the reply or the call times out. reply is a pointer, or nil.
func (w *RaftWorld) Call(to, method string, args, reply any) error {
	return w.CallWithin(w.callTimeout, to, method, args, reply)
}

// CallWithin is like Call, with its own timeout.
func (w *RaftWorld) CallWithin(timeout time.Duration, to, method string, args, reply any) error {
	replies := make(chan *packet, 1)
	w.mutex.Lock()
	w.lastCall++
	call := callID{w.life, w.lastCall}
	w.calls[call] = replies
	w.mutex.Unlock()
	w.post(packet{to: to, message: newMessage(method, args), call: call})
	// A stall at the caller's next lock would only delay the reply, which the search does anyway.
	defer bubbles.skipStall()
	select {
	case p := <-replies:
		trace.noteCall()
		if p.message.Error != nil {
			return errors.New(*p.message.Error)
		}
		if reply != nil {
			p.message.Decode(reply)
		}
		return nil
	case <-time.After(timeout):
		return ErrTimeout
	}
}

// Misapplied reports that the state machine has received an entry out of order, as in "got index 7 after index 5".
// The kit shows the first such text as a violation of AppliesInOrder.
func (w *RaftWorld) Misapplied(text string) {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	w.misapplied = cmp.Or(w.misapplied, text, "got an entry out of order")
}

// Pause marks a place where real I/O would take time. It usually returns at once,
// but the kit may hold it while it delivers messages, fires timers or crashes the node.
func (w *RaftWorld) Pause() {
	w.mutex.Lock()
	w.pauses++
	isHeld := w.pauses == w.holdAt
	w.mutex.Unlock()
	if isHeld {
		w.hold()
	}
}

// hold blocks until the kit resumes the goroutine.
func (w *RaftWorld) hold() {
	w.mutex.Lock()
	resumed := make(chan struct{})
	w.held = append(w.held, resumed)
	w.mutex.Unlock()
	<-resumed
}

func (w *RaftWorld) resume() {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	if len(w.held) > 0 {
		close(w.held[0])
		w.held = w.held[1:]
	}
}

func (w *RaftWorld) post(p packet) {
	if !slices.Contains(w.receivers, p.to) {
		failBinding("cannot send the message %q to %q, because the nodes are %s", p.message.Method, p.to, strings.Join(w.receivers, ", "))
	}
	p.message.From = w.Node
	trace.noteCall()
	w.mutex.Lock()
	defer w.mutex.Unlock()
	w.sent = append(w.sent, p)
}

func (w *RaftWorld) answer(id string, value *string) {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	w.answers = append(w.answers, clientAnswer{id, value})
}

func (w *RaftWorld) sendReply(request *packet, result any) {
	message := Message{Method: strings.TrimSpace(request.message.Method + " reply")}
	if err, failed := result.(error); failed {
		text := err.Error()
		message.Error = &text
	} else {
		message = newMessage(message.Method, result)
	}
	w.post(packet{to: request.message.From, message: message, call: request.call, isReply: true})
}

// receiveReply ignores duplicates, and replies to calls from before a crash.
func (w *RaftWorld) receiveReply(reply *packet) {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	if replies, isOpen := w.calls[reply.call]; isOpen {
		delete(w.calls, reply.call)
		replies <- reply
	}
}

// Disk stores values as JSON. Reads see all writes, but a crash loses the writes that are not synced.
type Disk struct {
	pause func()

	mutex            sync.Mutex
	current, durable map[string]json.RawMessage
	started, synced  int // the numbers of the last Sync that started, and of the newest that finished
}

// Get decodes a value into the pointer, and reports whether the key exists.
func (d *Disk) Get(key string, pointer any) bool {
	d.mutex.Lock()
	defer d.mutex.Unlock()
	text, exists := d.current[key]
	if exists {
		decodeNamed("the stored value", key, text, pointer)
	}
	return exists
}

// Set stores a copy of the value.
func (d *Disk) Set(key string, value any) {
	d.mutex.Lock()
	defer d.mutex.Unlock()
	d.current[key] = encodeNamed("the stored value", key, value)
}

// Delete removes a key, if it exists.
func (d *Disk) Delete(key string) {
	d.mutex.Lock()
	defer d.mutex.Unlock()
	delete(d.current, key)
}

// Keys returns the sorted keys.
func (d *Disk) Keys() []string {
	d.mutex.Lock()
	defer d.mutex.Unlock()
	return slices.Sorted(maps.Keys(d.current))
}

// Sync pauses once, and then makes the writes before the call durable.
func (d *Disk) Sync() {
	d.mutex.Lock()
	d.started++
	number, written := d.started, maps.Clone(d.current)
	d.mutex.Unlock()
	d.pause()
	d.mutex.Lock()
	defer d.mutex.Unlock()
	if number > d.synced { // a later Sync may have overtaken this one
		d.synced, d.durable = number, written
	}
}

// bindingError is the step's first failure of the transport or the disk. Such a failure says nothing about the Raft.
var bindingError string

// failBinding records the failure before it panics, because the node may recover.
func failBinding(format string, values ...any) {
	text := fmt.Sprintf(format, values...)
	bindingError = cmp.Or(bindingError, text)
	panic(usageError(text))
}

func encodeNamed(what, name string, value any) json.RawMessage {
	text, err := json.Marshal(value)
	if err != nil {
		failBinding("cannot encode %s %q, a %T, as JSON: %v", what, name, value, err)
	}
	return text
}

func decodeNamed(what, name string, text json.RawMessage, pointer any) {
	if err := json.Unmarshal(text, pointer); err != nil {
		failBinding("cannot decode %s %q, %.200s, into a %T: %v", what, name, text, pointer, err)
	}
}
