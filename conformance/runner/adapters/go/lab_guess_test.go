//go:build go1.25

package lockstep

import (
	"reflect"
	"slices"
	"testing"
)

func TestLabGuessesANestedLog(t *testing.T) {
	type entry struct{ Command any }
	type store struct{ entries []*entry }
	type raft struct {
		LabRaft
		queue []entry
		log   *store
	}
	r := &raft{queue: []entry{{9}}}
	n := &labNode{raft: r, logField: findLabLog(reflect.TypeOf(r), labLogDepth), service: &labService{numbers: []int{5}, snapshotIndex: 1}}
	n.places = map[int]labPlace{5: {1, 1}, 6: {2, 1}, 7: {4, 3}, 9: {5, 3}}
	if log := n.guessLog(); len(log) != 0 {
		t.Errorf("a nil pointer gave %v", log)
	}
	r.log = &store{[]*entry{nil, {5}, {6}, {nil}, {7}}}
	if log := n.guessLog(); !slices.Equal(log, []RaftEntry{{1, "c6"}, {3, ""}, {3, "c7"}}) {
		t.Errorf("the guess is %v", log)
	}
}
