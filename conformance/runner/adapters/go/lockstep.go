// The build line sets the language version of this file, so that it also compiles in a module with an older go.mod.

//go:build go1.22

// Package lockstep connects Go code to Lockstep, which compares the code with a TLA+ specification.
// Serve answers the requests of `lockstep conform`, and Replay runs an exported paths file in a test.
package lockstep

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"time"
)

const (
	version          = 1
	maxCachedActions = 10_000
)

// Adapter describes a system of type S. The constants C and the actions A are decoded with encoding/json.
type Adapter[C, S, A any] struct {
	// Create returns a new system in its initial state.
	Create func(constants C, world *World) S
	// Act performs one action. To refuse the action, change nothing. A panic is reported as a bug.
	Act func(system S, action A, world *World)
	// Read returns the specification's variables, as a struct or a map.
	Read func(system S) any

	// Key (optional) identifies the whole state, including the parts that Read leaves out. See DeepKey.
	Key func(system S) string
	// Copy (optional) returns an independent copy, which saves replaying a path for every action.
	Copy func(system S) S
	// Actions (optional) lists the actions to try, in place of the specification's actions.
	Actions func(system S, constants C) []A
}

// World records what an action reports. A system may keep the pointer that Create receives.
type World struct {
	// Node is the name of this node, if the binding has a network.
	Node string

	recording bool // false for actions that only lead to a state, because encoding their reports is wasted work
	report    report
}

type report struct {
	Steps *[]json.RawMessage `json:"steps,omitempty"` // a pointer, because "not reported" differs from "no step"
	Owed  []json.RawMessage  `json:"owed,omitempty"`
	Sent  []envelope         `json:"sent,omitempty"`
}

type envelope struct {
	To      string          `json:"to"`
	Message json.RawMessage `json:"message,omitempty"`
	Payload json.RawMessage `json:"payload,omitempty"`
}

// Took reports steps of the specification that the action took. Without arguments, it reports that the action took none.
func (w *World) Took(steps ...any) {
	if !w.recording {
		return
	}
	if w.report.Steps == nil {
		w.report.Steps = &[]json.RawMessage{}
	}
	for _, step := range steps {
		*w.report.Steps = append(*w.report.Steps, encode(step))
	}
}

// Owes reports steps of the specification that must be disabled, or change nothing, after the action.
func (w *World) Owes(steps ...any) {
	if !w.recording {
		return
	}
	for _, step := range steps {
		w.report.Owed = append(w.report.Owed, encode(step))
	}
}

// Send reports a message to another node. The specification sees the message, and only the receiving code sees the payload.
// Either may be nil.
func (w *World) Send(to string, message, payload any) {
	if w.recording {
		w.report.Sent = append(w.report.Sent, envelope{to, encodeOptional(message), encodeOptional(payload)})
	}
}

// session runs systems with one set of constants.
type session[C, S, A any] struct {
	Adapter[C, S, A]
	constants func() C
	actions   map[string]func() A // decoders by JSON text, because the same actions recur in most requests
	world     World
	kept      S // the system that follows a trace, or is a node of the Raft kit
}

// hasPending is set once a goroutine has outlived the wait for it. Waiting again in every replay would take too long.
var hasPending atomic.Bool

// hasBubbles is set by the Raft adapter, whose own calls are left out of call stacks.
var hasBubbles bool

// settle waits briefly until the number of goroutines is back at its earlier value.
func settle(before int) {
	const yields, sleeps = 1000, 100
	for turn := 0; !hasPending.Load() && runtime.NumGoroutine() > before; turn++ {
		switch {
		case turn < yields:
			runtime.Gosched()
		case turn < yields+sleeps:
			time.Sleep(time.Millisecond)
		default:
			hasPending.Store(true)
		}
	}
}

func (s *session[C, S, A]) act(system S, action A) {
	defer settle(runtime.NumGoroutine())
	s.Act(system, action, &s.world)
}

func (s *session[C, S, A]) create(recording bool) S {
	defer settle(runtime.NumGoroutine())
	s.world = World{Node: s.world.Node, recording: recording}
	return s.Create(s.constants(), &s.world)
}

func (s *session[C, S, A]) action(text json.RawMessage) func() A {
	action, known := s.actions[string(text)]
	if !known {
		if s.actions == nil || len(s.actions) >= maxCachedActions {
			s.actions = map[string]func() A{}
		}
		action = decoder[A]("the action", text)
		s.actions[string(text)] = action
	}
	return action
}

func (s *session[C, S, A]) record(system S, action A) report {
	s.world = World{Node: s.world.Node, recording: true}
	s.act(system, action)
	return s.world.report
}

// Serve answers requests on stdin until stdin ends. Call it from main. It redirects os.Stdout to stderr.
func (a Adapter[C, S, A]) Serve() {
	replies := os.Stdout
	os.Stdout = os.Stderr
	if err := a.serve(os.Stdin, replies); err != nil {
		fmt.Fprintln(os.Stderr, "lockstep:", err)
		os.Exit(1)
	}
}

type request struct {
	Lockstep  int
	Constants json.RawMessage
	Node      string
	Path      []json.RawMessage
	Next      []json.RawMessage
	Create    json.RawMessage
	Step      json.RawMessage
}

type reply struct {
	Lockstep   int    `json:"lockstep"`
	Error      string `json:"error,omitempty"`
	Keeps      bool   `json:"keeps,omitempty"`
	KeepsNodes bool   `json:"keepsNodes,omitempty"`
	State      *seen  `json:"state,omitempty"`
	Next       any    `json:"next,omitempty"`
	Kept       *seen  `json:"kept,omitempty"`
	Pending    string `json:"pending,omitempty"`
}

type seen struct {
	Variables json.RawMessage `json:"variables,omitempty"`
	Key       *string         `json:"key,omitempty"`
	Actions   json.RawMessage `json:"actions,omitempty"`
	report
	Error string `json:"error,omitempty"`
}

func (a Adapter[C, S, A]) serve(in io.Reader, out io.Writer) error {
	requests := json.NewDecoder(bufio.NewReaderSize(in, 1<<16))
	var s *session[C, S, A]
	nodes := map[string]*session[C, S, A]{}
	for {
		var r request
		if err := requests.Decode(&r); err == io.EOF {
			return nil
		} else if err != nil {
			return fmt.Errorf("invalid request: %w", err)
		}
		answer := reply{Lockstep: version}
		switch {
		case r.Create != nil:
			nodes[r.Node] = &session[C, S, A]{Adapter: a, constants: decoder[C]("the constants", r.Create), world: World{Node: r.Node}}
			fallthrough
		case r.Step != nil:
			answer.Kept = nodes[r.Node].keep(r.Step)
		case s != nil:
			answer.State, answer.Next = s.answer(r)
		case r.Lockstep != version:
			answer.Error = fmt.Sprintf("this library supports version %d, not version %d", version, r.Lockstep)
		default:
			s = &session[C, S, A]{Adapter: a, constants: decoder[C]("the constants", r.Constants)}
			answer.Error = attempt(func() { s.constants() })
			answer.Keeps = answer.Error == ""
			answer.KeepsNodes = answer.Keeps
		}
		if hasPending.Load() {
			answer.Pending = "a goroutine"
		}
		// The first newline ends any line that a logger left unfinished on the original stdout.
		if _, err := fmt.Fprintf(out, "\n%s\n", encode(answer)); err != nil || answer.Error != "" {
			return err
		}
	}
}

func (s *session[C, S, A]) answer(r request) (*seen, []seen) {
	s.world.Node = r.Node
	path := make([]func() A, len(r.Path))
	for i, action := range r.Path {
		path[i] = s.action(action)
	}
	reach := func() S {
		system := s.create(false)
		for _, action := range path {
			s.act(system, action())
		}
		return system
	}
	var origin S
	state := s.observe(func() (S, report) {
		origin = reach()
		return origin, report{}
	})
	if state.Error != "" {
		return &state, []seen{}
	}
	if s.Copy != nil {
		reach = func() S { return s.Copy(origin) }
	}
	next := make([]seen, len(r.Next))
	for i, action := range r.Next {
		next[i] = s.observe(func() (S, report) {
			system := reach()
			return system, s.record(system, s.action(action)())
		})
	}
	return &state, next
}

// keep takes a step on the kept system. Without a step, it creates that system.
func (s *session[C, S, A]) keep(step json.RawMessage) *seen {
	result := s.observe(func() (S, report) {
		if step != nil {
			return s.kept, s.record(s.kept, decode[A]("the action", step))
		}
		s.kept = s.create(true)
		return s.kept, s.world.report
	})
	return &result
}

func (s *session[C, S, A]) observe(run func() (S, report)) (result seen) {
	failure := attempt(func() {
		system, reported := run()
		result = seen{Variables: encode(s.Read(system)), report: reported}
		if s.Key != nil {
			key := s.Key(system)
			result.Key = &key
		}
		if s.Actions != nil {
			result.Actions = encode(append([]A{}, s.Actions(system, s.constants())...))
		}
	})
	if failure != "" {
		return seen{Error: failure}
	}
	return result
}

// Replay runs every path in a file from `lockstep conform --export`, and returns the first difference.
func (a Adapter[C, S, A]) Replay(file string) error {
	text, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	lines := bytes.Split(bytes.TrimSpace(text), []byte("\n"))
	var header struct{ Lockstep, Paths int }
	if json.Unmarshal(lines[0], &header) != nil || header.Lockstep != version {
		return fmt.Errorf("%s: not a paths file of version %d", file, version)
	}
	if len(lines)-1 != header.Paths {
		return fmt.Errorf("%s: expected %d paths, found %d", file, header.Paths, len(lines)-1)
	}
	if header.Paths == 0 {
		return fmt.Errorf("%s: the file contains no paths", file)
	}
	for i, line := range lines[1:] {
		if err := a.replayPath(line); err != nil {
			return fmt.Errorf("%s:%d: path %d %w", file, i+2, i+1, err)
		}
	}
	return nil
}

type recordedPath struct {
	Model     string
	Constants json.RawMessage
	Node      string
	Initial   map[string]any
	Steps     []recordedStep
}

type recordedStep struct {
	Action  json.RawMessage
	Changes map[string]any
	Sent    json.RawMessage
	Wrong   bool
}

func (a Adapter[C, S, A]) replayPath(line []byte) error {
	var path recordedPath
	if json.Unmarshal(line, &path) != nil || path.Constants == nil || path.Initial == nil || path.Steps == nil ||
		slices.ContainsFunc(path.Steps, func(step recordedStep) bool { return step.Action == nil }) {
		return errors.New("is malformed")
	}
	s := session[C, S, A]{Adapter: a, constants: decoder[C]("the constants", path.Constants), world: World{Node: path.Node}}
	expected, done, problem := path.Initial, 0, ""
	failure := attempt(func() {
		system := s.create(false)
		read := func() map[string]any { return decode[map[string]any]("the variables", encode(a.Read(system))) }
		for problem = difference(expected, read()); problem == "" && done < len(path.Steps); {
			step := path.Steps[done]
			done++
			sent := s.record(system, decode[A]("the action", step.Action)).Sent
			maps.Copy(expected, step.Changes)
			problem = step.check(expected, read(), sent)
		}
	})
	if failure == "" && problem == "" {
		return nil
	}
	place, history := "the initial state", ""
	for i, step := range path.Steps[:done] {
		place = fmt.Sprintf("step %d", i+1)
		history += fmt.Sprintf("\n  %d. %s", i+1, step.Action)
	}
	return fmt.Errorf("(%s) fails at %s%s\n%s", path.Model, place, history, failure+problem)
}

func (step recordedStep) check(expected, found map[string]any, sent []envelope) string {
	problem := difference(expected, found)
	if problem == "" && step.Sent != nil {
		messages := []any{}
		for _, e := range sent {
			if e.Message != nil {
				messages = append(messages, decode[any]("the message", e.Message))
			}
		}
		if pattern := decode[any]("the messages", step.Sent); !matchesSent(pattern, messages) {
			problem = fmt.Sprintf("sent messages: expected %s, found %s", encode(pattern), encode(messages))
		}
	}
	if !step.Wrong {
		return problem
	}
	if problem == "" && step.Changes != nil {
		return fmt.Sprintf("the result is still one that the specification forbids: %s", encode(found))
	}
	return ""
}

// difference describes the variables that differ, one per line.
func difference(expected, found map[string]any) string {
	var lines []string
	for name, pattern := range expected {
		if value, ok := found[name]; !ok {
			lines = append(lines, fmt.Sprintf("variable %s: expected %s, found nothing", name, encode(pattern)))
		} else if !matches(pattern, value) {
			lines = append(lines, fmt.Sprintf("variable %s: expected %s, found %s", name, encode(pattern), encode(value)))
		}
	}
	for name, value := range found {
		if _, ok := expected[name]; !ok {
			lines = append(lines, fmt.Sprintf("variable %s: expected nothing, found %s", name, encode(value)))
		}
	}
	slices.Sort(lines)
	return strings.Join(lines, "\n")
}

func matches(pattern, value any) bool {
	items, _ := value.([]any)
	switch p := pattern.(type) {
	case nil:
		return isEmpty(value)
	case []any:
		return len(p) == 0 && isEmpty(value) || len(p) > 0 && slices.EqualFunc(p, items, matches)
	case map[string]any:
		if options, ok := p["#oneOf"].([]any); ok {
			return slices.ContainsFunc(options, func(option any) bool { return matches(option, value) })
		}
		if members, ok := p["#set"].([]any); ok {
			return len(members) == 0 && isEmpty(value) || len(members) > 0 && len(members) == len(items) && sameElements(members, items)
		}
		fields, _ := value.(map[string]any)
		return len(p) == 0 && isEmpty(value) || len(p) > 0 && maps.EqualFunc(p, fields, matches)
	}
	return pattern == value
}

// matchesSent allows a message to be sent twice, because the specification only keeps the set of all messages.
func matchesSent(pattern any, messages []any) bool {
	fields, _ := pattern.(map[string]any)
	if members, ok := fields["#set"].([]any); ok {
		return sameElements(members, messages)
	}
	return matches(pattern, messages)
}

// sameElements ignores order and duplicates.
func sameElements(members, items []any) bool {
	for _, member := range members {
		if !slices.ContainsFunc(items, func(item any) bool { return matches(member, item) }) {
			return false
		}
	}
	for _, item := range items {
		if !slices.ContainsFunc(members, func(member any) bool { return matches(member, item) }) {
			return false
		}
	}
	return true
}

func isEmpty(value any) bool {
	switch v := value.(type) {
	case []any:
		return len(v) == 0
	case map[string]any:
		return len(v) == 0
	}
	return value == nil
}

// decoder returns a function that decodes the text anew for each system, because a system may change the slices and maps
// that it receives. A value without such parts is decoded only once.
func decoder[T any](what string, text json.RawMessage) func() T {
	var value T
	reusable := false
	return func() T {
		if !reusable {
			value = decode[T](what, text)
			reusable = isPlain(reflect.ValueOf(&value).Elem())
		}
		return value
	}
}

// isPlain reports whether copies of a decoded value share no mutable memory.
func isPlain(v reflect.Value) bool {
	switch v.Kind() {
	case reflect.Struct:
		for i := range v.NumField() {
			if !isPlain(v.Field(i)) {
				return false
			}
		}
	case reflect.Array, reflect.Interface, reflect.Map, reflect.Pointer, reflect.Slice:
		return v.IsZero()
	}
	return true
}

func decode[T any](what string, text json.RawMessage) (value T) {
	if err := json.Unmarshal(text, &value); err != nil {
		panic(usageError(fmt.Sprintf("cannot decode %s %s: %v", what, text, err)))
	}
	return value
}

func encode(value any) json.RawMessage {
	text, err := json.Marshal(value)
	if err != nil {
		panic(usageError(fmt.Sprintf("cannot encode a %T: %v", value, err)))
	}
	return text
}

func encodeOptional(value any) json.RawMessage {
	if text := encode(value); string(text) != "null" {
		return text
	}
	return nil
}

// usageError is a panic of this library, whose call stack would not help.
type usageError string

// attempt runs f and describes its panic. It returns "" if there is none.
func attempt(f func()) (failure string) {
	defer func() {
		switch cause := recover().(type) {
		case nil:
		case usageError:
			failure = string(cause)
		default:
			failure = fmt.Sprintf("panic: %v%s", cause, callStack())
		}
	}()
	f()
	return ""
}

// callStack lists the calls between this library and the current panic, innermost first.
func callStack() (text string) {
	_, library, _, _ := runtime.Caller(0)
	folder, _ := os.Getwd()
	counters := make([]uintptr, 20)
	frames := runtime.CallersFrames(counters[:runtime.Callers(3, counters)])
	for frame, more := frames.Next(); more && frame.File != library; frame, more = frames.Next() {
		isSystem := slices.Contains([]string{"runtime", "os", "sync", "internal/sync"}, strings.Split(frame.Function, ".")[0])
		if isSystem || hasBubbles && filepath.Dir(frame.File) == filepath.Dir(library) {
			continue
		}
		file := frame.File
		if relative, err := filepath.Rel(folder, file); err == nil && filepath.IsLocal(relative) {
			file = relative
		}
		text += fmt.Sprintf("\n  at %s:%d (%s)", file, frame.Line, frame.Function)
	}
	return text
}
