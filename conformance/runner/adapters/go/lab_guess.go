//go:build go1.25

package lockstep

import (
	"reflect"
	"strings"
)

// labLogDepth limits how deeply the log may be nested in the Raft's struct.
const labLogDepth = 3

// labPlace is what Start returned for a command.
type labPlace struct{ index, term int }

// labLogField locates the list of entries in a solution. It is a guess, so the kit lets it steer the search but never judges it.
type labLogField struct {
	path    []int // the fields from the Raft to the list, or nil if there is no such list
	command int   // the field of an entry
	isNamed bool  // whether a field on the path has "log" in its name
}

// findLabLog looks for a slice or map of structs that can hold any command.
func findLabLog(owner reflect.Type, depth int) (best labLogField) {
	if owner = labPointee(owner); owner.Kind() != reflect.Struct || depth == 0 {
		return best
	}
	for i := range owner.NumField() {
		field := owner.Field(i)
		found := findLabLog(field.Type, depth-1)
		if command, isList := labCommandField(labPointee(field.Type)); isList {
			found = labLogField{command: command}
		} else if found.path == nil {
			continue
		}
		found.path = append([]int{i}, found.path...)
		found.isNamed = found.isNamed || strings.Contains(strings.ToLower(field.Name), "log")
		if best.path == nil || found.isNamed && !best.isNamed {
			best = found
		}
	}
	return best
}

func labCommandField(list reflect.Type) (field int, exists bool) {
	if list.Kind() != reflect.Slice && list.Kind() != reflect.Map {
		return 0, false
	}
	entry := labPointee(list.Elem())
	for i := 0; entry.Kind() == reflect.Struct && i < entry.NumField(); i++ {
		if entry.Field(i).IsExported() && entry.Field(i).Type.Kind() == reflect.Interface {
			return i, true
		}
	}
	return 0, false
}

func labPointee(t reflect.Type) reflect.Type {
	if t.Kind() == reflect.Pointer {
		return t.Elem()
	}
	return t
}

// numbers returns the commands in the list.
func (field labLogField) numbers(raft LabRaft) (numbers []int) {
	if field.path == nil {
		return nil
	}
	list, err := reflect.Indirect(reflect.ValueOf(raft)).FieldByIndexErr(field.path)
	if list = reflect.Indirect(list); err != nil || !list.IsValid() {
		return nil
	}
	for _, entry := range list.Seq2() {
		if entry = reflect.Indirect(entry); entry.IsValid() && entry.Field(field.command).Elem().CanInt() {
			numbers = append(numbers, int(entry.Field(field.command).Elem().Int()))
		}
	}
	return numbers
}

// guessLog puts each command after the service's snapshot at the place that Start returned.
func (n *labNode) guessLog() []RaftEntry {
	const maxGap = 1000 // Start may return nonsense
	s := n.service
	log := make([]RaftEntry, len(s.numbers)-s.snapshotIndex)
	for _, number := range append(n.logField.numbers(n.raft), s.numbers[s.snapshotIndex:]...) {
		place := n.places[number]
		position := place.index - s.snapshotIndex - 1
		if position < 0 || position > len(log)+maxGap {
			continue
		}
		for len(log) <= position {
			log = append(log, RaftEntry{})
		}
		log[position] = RaftEntry{Term: max(place.term, 0), Command: labCommand(number)}
	}
	// A gap is usually the no-op with which the next entry's leader began.
	for i := len(log) - 2; i >= 0; i-- {
		if log[i].Command == "" {
			log[i].Term = log[i+1].Term
		}
	}
	return log
}
