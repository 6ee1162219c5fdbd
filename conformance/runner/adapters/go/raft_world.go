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

	mutex    sync.Mutex
	sent     []envelope
	answers  []clientAnswer
	calls    map[routing]chan Message
	lastCall int
	pauses   int // the number of pauses in this step
	holdAt   int // the number of the pause to hold
	held     []chan struct{}

	misapplied string
}

// Message is what a node gave to Send or Call.
type Message struct {
	From   string          `json:"-"`
	Method string          `json:"method,omitempty"`
	Body   json.RawMessage `json:"body,omitempty"`
	// Error is set only in the reply to a failed call.
	Error *string `json:"error,omitempty"`
}

// routing matches a reply to its call. It is zero for a message from Send.
type routing struct {
	Life    int  `json:"life,omitzero"`
	Call    int  `json:"call,omitzero"`
	IsReply bool `json:"isReply,omitzero"`
}

type clientAnswer struct {
	ID    string  `json:"id"`
	Value *string `json:"value,omitempty"`
}

// ErrTimeout is the error of a call without a reply.
var ErrTimeout = errors.New("the call timed out")

// Decode stores the body in the value that the pointer refers to.
func (m Message) Decode(pointer any) {
	decodeInto("the message", m.Body, pointer)
}

// Dispatch calls a method in the style of net/rpc, and returns its reply or its error.
// For "Vote" or "Raft.Vote", it calls receiver.Vote(args, &reply).
func (m Message) Dispatch(receiver any) any {
	name := m.Method[strings.LastIndex(m.Method, ".")+1:]
	method := reflect.ValueOf(receiver).MethodByName(name)
	if !method.IsValid() || method.Type().NumIn() != 2 || method.Type().In(1).Kind() != reflect.Pointer {
		panic(usageError(fmt.Sprintf("%T has no method %s(args, *reply)", receiver, name)))
	}
	args, reply := reflect.New(method.Type().In(0)), reflect.New(method.Type().In(1).Elem())
	m.Decode(args.Interface())
	for _, result := range method.Call([]reflect.Value{args.Elem(), reply}) {
		if err, failed := result.Interface().(error); failed {
			return err
		}
	}
	return reply.Interface()
}

// Send sends the body as JSON, and expects no reply. The method may be empty.
func (w *RaftWorld) Send(to, method string, body any) {
	w.post(to, Message{Method: method, Body: encode(body)}, routing{})
}

// Call sends the arguments as JSON, and blocks until it can decode the reply or the call times out. reply is a pointer, or nil.
func (w *RaftWorld) Call(to, method string, args, reply any) error {
	return w.CallWithin(w.callTimeout, to, method, args, reply)
}

// CallWithin is like Call, with its own timeout.
func (w *RaftWorld) CallWithin(timeout time.Duration, to, method string, args, reply any) error {
	replies := make(chan Message, 1)
	w.mutex.Lock()
	w.lastCall++
	route := routing{Life: w.life, Call: w.lastCall}
	w.calls[route] = replies
	w.mutex.Unlock()
	w.post(to, Message{Method: method, Body: encode(args)}, route)
	select {
	case message := <-replies:
		if message.Error != nil {
			return errors.New(*message.Error)
		}
		if reply != nil {
			message.Decode(reply)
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
	if w.pauses++; w.pauses != w.holdAt {
		w.mutex.Unlock()
		return
	}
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

func (w *RaftWorld) post(to string, message Message, route routing) {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	w.sent = append(w.sent, envelope{to, encode(message), encode(route)})
}

func (w *RaftWorld) answer(id string, value *string) {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	w.answers = append(w.answers, clientAnswer{id, value})
}

func (w *RaftWorld) sendReply(request Message, route routing, result any) {
	message := Message{Method: strings.TrimSpace(request.Method + " reply")}
	if err, failed := result.(error); failed {
		text := err.Error()
		message.Error = &text
	} else {
		message.Body = encode(result)
	}
	route.IsReply = true
	w.post(request.From, message, route)
}

// receiveReply ignores duplicates, and replies to calls from before a crash.
func (w *RaftWorld) receiveReply(message Message, route routing) {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	route.IsReply = false
	if replies, isOpen := w.calls[route]; isOpen {
		delete(w.calls, route)
		replies <- message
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
		decodeInto("the stored value", text, pointer)
	}
	return exists
}

// Set stores a copy of the value.
func (d *Disk) Set(key string, value any) {
	d.mutex.Lock()
	defer d.mutex.Unlock()
	d.current[key] = encode(value)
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

func decodeInto(what string, text json.RawMessage, pointer any) {
	if err := json.Unmarshal(text, pointer); err != nil {
		panic(usageError(fmt.Sprintf("cannot decode %s %s: %v", what, text, err)))
	}
}
