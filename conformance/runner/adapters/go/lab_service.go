//go:build go1.25

package lockstep

import (
	"bytes"
	"encoding/gob"
	"fmt"
	"reflect"
)

// labSnapshotInterval is the interval of the course's tests. The kit asks for further snapshots.
const labSnapshotInterval = 10

// labService is the state machine above a Raft. One goroutine reads the apply channel and calls Snapshot, as in the course's tests.
type labService struct {
	node          *labNode
	numbers       []int    // the command of each applied index, or 0 for a no-op
	applied       []string // the same commands for the kit, without no-ops
	earlier       []int    // the commands of earlier lives
	snapshotIndex int
	requests      chan struct{}
	wantsSnapshot bool
	hasApplied    bool   // whether this life has got a command
	calling       *wait  // not nil while the goroutine calls the Raft
	method        string // the method of that call
}

func startLabService(n *labNode, applyCh reflect.Value, earlier []int) *labService {
	s := &labService{node: n, earlier: earlier, applied: []string{}, requests: make(chan struct{}, 1)}
	if stored, ok := n.persister.Interface().(interface{ ReadSnapshot() []byte }); ok && n.Snapshots {
		snapshot := stored.ReadSnapshot()
		if numbers, ok := decodeLabSnapshot(snapshot); ok {
			s.load(numbers)
		} else if len(snapshot) > 0 && !n.IsLenient { // the lenient tests of 2021 never read the stored snapshot
			s.complain("found a snapshot in the persister that no service wrote")
		}
	}
	go s.run(applyCh)
	return s
}

// history returns the commands that the server has applied in any life.
func (s *labService) history() []int {
	if len(s.earlier) > len(s.numbers) {
		return s.earlier
	}
	return s.numbers
}

func (s *labService) run(applyCh reflect.Value) {
	cases := []reflect.SelectCase{{Dir: reflect.SelectRecv, Chan: applyCh}, {Dir: reflect.SelectRecv, Chan: reflect.ValueOf(s.requests)}}
	for {
		chosen, message, isOpen := reflect.Select(cases)
		switch {
		case !isOpen:
			return
		case chosen == 0:
			s.node.world.Pause()
			s.receive(reflect.Indirect(message))
		default:
			s.wantsSnapshot = true
		}
		// A request without new commands waits for the next command, which may be in the middle of a batch.
		if s.node.Snapshots && s.wantsSnapshot && len(s.numbers) > s.snapshotIndex {
			s.takeSnapshot()
		}
	}
}

func (s *labService) requestSnapshot() {
	select {
	case s.requests <- struct{}{}:
	default:
	}
}

// labField returns the zero value if the year's ApplyMsg has no such field.
func labField[T any](message reflect.Value, name string) (value T) {
	if field := message.FieldByName(name); field.IsValid() && field.CanConvert(reflect.TypeFor[T]()) {
		value, _ = field.Convert(reflect.TypeFor[T]()).Interface().(T)
	}
	return value
}

func (s *labService) receive(message reflect.Value) {
	number := labNumber(labField[any](message, "Command"))
	switch {
	case s.node.Snapshots && labField[bool](message, "SnapshotValid"):
		s.install(labField[int](message, "SnapshotTerm"), labField[int](message, "SnapshotIndex"), labField[[]byte](message, "Snapshot"))
	case labField[bool](message, "CommandValid"):
		s.apply(labField[int](message, "CommandIndex"), number)
	case !message.FieldByName("CommandValid").IsValid() && !labField[bool](message, "UseSnapshot"): // before 2018
		s.apply(labField[int](message, "Index"), number)
	}
}

func (s *labService) apply(index, number int) {
	// A Raft may store lastApplied, and give its own service another way to get the older commands.
	for s.node.IsLenient && !s.hasApplied && len(s.numbers) < min(index-1, len(s.earlier)) {
		s.add(s.earlier[len(s.numbers)])
	}
	isFirst := !s.hasApplied
	s.hasApplied = true
	last := len(s.numbers)
	promised, isPromised := s.node.places[number]
	switch {
	case isPromised && promised.index != index:
		s.complain("got c%d with index %d, but Start returned index %d", number, index, promised.index)
	case index == last+1:
		s.add(number)
		s.wantsSnapshot = s.wantsSnapshot || (index+1)%labSnapshotInterval == 0
	case index > last && isFirst && len(s.earlier) > 0:
		s.complain("got index %d after index %d. A server that starts must apply all entries after its snapshot", index, last)
	case index > last || !s.node.IsLenient:
		s.complain("got index %d after index %d", index, last)
	// A repeat without a command is the placeholder at the start of a log.
	case number != 0 && (index < 1 || s.numbers[index-1] != number):
		s.complain("got c%d with index %d, which does not hold that command", number, index)
	}
}

func (s *labService) install(term, index int, snapshot []byte) {
	isAccepted := true
	if s.node.AsksToInstall {
		s.call("CondInstallSnapshot", func() { isAccepted = s.node.raft.(LabInstaller).CondInstallSnapshot(term, index, snapshot) })
	}
	if !isAccepted {
		return
	}
	switch numbers, ok := decodeLabSnapshot(snapshot); {
	case !ok:
		s.complain("got a snapshot of %d bytes for index %d, which no service wrote", len(snapshot), index)
	case len(numbers) != index:
		s.complain("got the snapshot of index %d with SnapshotIndex %d", len(numbers), index)
	case index < len(s.numbers):
		s.complain("got a snapshot of index %d after index %d, which moves the service backwards", index, len(s.numbers))
	default:
		s.load(numbers)
	}
}

func (s *labService) add(number int) {
	s.numbers = append(s.numbers, number)
	if number != 0 {
		s.applied = append(s.applied, labCommand(number))
	}
}

func (s *labService) load(numbers []int) {
	s.numbers, s.applied, s.snapshotIndex = nil, []string{}, len(numbers)
	for _, number := range numbers {
		s.add(number)
	}
}

func (s *labService) takeSnapshot() {
	s.wantsSnapshot, s.snapshotIndex = false, len(s.numbers)
	s.call("Snapshot", func() { s.node.raft.(LabSnapshotter).Snapshot(len(s.numbers), encodeLabSnapshot(s.numbers)) })
}

func (s *labService) call(method string, call func()) {
	<-s.node.made
	s.calling, s.method = s.node.world.waits.begin(), method
	call()
	s.node.world.waits.end(s.calling)
	s.calling = nil
}

func (s *labService) complain(format string, values ...any) {
	s.node.world.Misapplied(fmt.Sprintf(format, values...))
}

// encodeLabSnapshot uses the format of the course's tests, because some solutions read the index from a snapshot.
func encodeLabSnapshot(numbers []int) []byte {
	commands := []any{nil}
	for _, number := range numbers {
		commands = append(commands, number)
	}
	var snapshot bytes.Buffer
	encoder := gob.NewEncoder(&snapshot)
	for _, part := range []any{len(numbers), commands} {
		if err := encoder.Encode(part); err != nil {
			panic(err)
		}
	}
	return snapshot.Bytes()
}

func decodeLabSnapshot(snapshot []byte) (numbers []int, ok bool) {
	var index int
	var commands []any
	decoder := gob.NewDecoder(bytes.NewReader(snapshot))
	if decoder.Decode(&index) != nil || decoder.Decode(&commands) != nil || index < 0 || len(commands) != index+1 {
		return nil, false
	}
	for _, command := range commands[1:] {
		numbers = append(numbers, labNumber(command))
	}
	return numbers, true
}
