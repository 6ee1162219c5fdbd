package lockstep

import (
	"strings"
	"testing"
)

type sample struct {
	n      int
	p, q   *int
	s, t   []int
	m, o   map[string]int
	byNode map[*int]string
	next   *sample
	any    any
	f      func()
	c      chan int
}

func first()  {}
func second() {}

// Each entry must have its own key, and the same key every time that it is built.
var samples = map[string]func() *sample{
	"zero":              func() *sample { return &sample{} },
	"private field":     func() *sample { return &sample{n: 1} },
	"two pointers":      func() *sample { return &sample{p: new(int), q: new(int)} },
	"shared pointer":    func() *sample { p := new(int); return &sample{p: p, q: p} },
	"pointer to field":  func() *sample { s := &sample{q: new(int)}; s.p = &s.n; return s },
	"two maps":          func() *sample { return &sample{m: map[string]int{}, o: map[string]int{}} },
	"shared map":        func() *sample { m := map[string]int{}; return &sample{m: m, o: m} },
	"large map":         func() *sample { return &sample{m: map[string]int{"a": 1, "b": 2, "c": 3, "d": 4}} },
	"swapped values":    func() *sample { return &sample{m: map[string]int{"a": 2, "b": 1, "c": 3, "d": 4}} },
	"pointers as keys":  func() *sample { return &sample{byNode: map[*int]string{new(int): "a", new(int): "b"}} },
	"two slices":        func() *sample { return &sample{s: []int{0}, t: []int{0, 0}} },
	"slices of one":     func() *sample { t := []int{0, 0}; return &sample{s: t[:1], t: t} },
	"later part of one": func() *sample { t := []int{0, 0}; return &sample{s: t[1:], t: t} },
	"empty slices":      func() *sample { return &sample{s: []int{}, t: make([]int, 0, 4)} },
	"cycle":             func() *sample { s := &sample{}; s.next = s; return s },
	"int":               func() *sample { return &sample{any: 0} },
	"uint":              func() *sample { return &sample{any: uint(0)} },
	"first function":    func() *sample { return &sample{f: first} },
	"second function":   func() *sample { return &sample{f: second} },
}

func TestDeepKeyIdentifiesStates(t *testing.T) {
	key, owners := DeepKey[*sample](), map[string]string{}
	for name, build := range samples {
		want := key(build())
		if other, taken := owners[want]; taken {
			t.Errorf("%q and %q have the same key", name, other)
		}
		owners[want] = name
		for range 20 {
			if key(build()) != want {
				t.Fatalf("the key of %q varies", name)
			}
		}
	}
}

func TestValueKeyIgnoresOnlySharing(t *testing.T) {
	key := ValueKey[*sample]()
	if key(samples["two pointers"]()) != key(samples["shared pointer"]()) {
		t.Error("sharing changes the key")
	}
	if key(samples["cycle"]()) == key(samples["zero"]()) {
		t.Error("a cycle does not change the key")
	}
}

func TestSkippedFields(t *testing.T) {
	for name, skips := range map[string]bool{"n": true, "sample.n": true, "int": true, "other.n": false} {
		if key := DeepKey[*sample](name); (key(&sample{n: 1}) == key(&sample{n: 2})) != skips {
			t.Errorf("%q: expected skipped = %v", name, skips)
		}
	}
	if key := DeepKey[*World](); key(&World{}) != key(&World{recording: true}) {
		t.Error("the world changes the key")
	}
}

func TestUnreadableFields(t *testing.T) {
	count := 0
	for _, c := range []struct {
		field string
		value *sample
	}{{"sample.c", &sample{c: make(chan int)}}, {"sample.f", &sample{f: func() { count++ }}}, {"sample.f", &sample{f: t.Fail}}} {
		if failure := attempt(func() { DeepKey[*sample]()(c.value) }); !strings.Contains(failure, "cannot read "+c.field) {
			t.Errorf("%s: found %q", c.field, failure)
		}
	}
}
