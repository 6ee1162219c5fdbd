//go:build go1.22

package lockstep

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"maps"
	"math"
	"reflect"
	"regexp"
	"runtime"
	"slices"
)

// DeepKey returns a function for Adapter.Key that hashes everything reachable from a system, including private fields.
// The hash depends on which pointers, maps and slices share memory. It does not depend on addresses, the order of maps,
// the spare capacity of slices, or package variables.
//
// Each name in skip leaves out fields: "logger" by name, "raft.logger" by struct and name, or "*log.Logger" by type.
// Skip only fields that cannot affect later behaviour. Channels, closures and unsafe pointers cannot be read, so the
// function panics unless they are nil or skipped. The function is not safe for concurrent use.
func DeepKey[S any](skip ...string) func(S) string {
	return keyFunction[S](skip, true)
}

// ValueKey is like DeepKey, but ignores which values share memory. Use it only if shared values never change.
func ValueKey[S any](skip ...string) func(S) string {
	return keyFunction[S](skip, false)
}

func keyFunction[S any](skip []string, sharing bool) func(S) string {
	w := walker{skip: skip, sharing: sharing, fields: map[reflect.Type][]field{}, visited: map[reference]int{}}
	return func(system S) string {
		w.out, w.blocks = w.out[:0], w.blocks[:0]
		clear(w.visited)
		w.value(reflect.ValueOf(&system).Elem(), "the system")
		w.overlaps()
		sum := sha256.Sum256(w.out)
		return base64.RawStdEncoding.EncodeToString(sum[:16])
	}
}

// walker writes an unambiguous encoding of a value to out.
type walker struct {
	skip    []string
	sharing bool
	fields  map[reflect.Type][]field // the fields that are not skipped
	visited map[reference]int        // numbered in the order of the first visit
	blocks  []block
	out     []byte
}

type field struct {
	index int
	name  string
}

type reference struct {
	address uintptr
	length  int
	typ     reflect.Type
}

// block is the memory behind a pointer or a slice.
type block struct {
	start, end uintptr
	number     int
}

var closureName = regexp.MustCompile(`\.func\d|-fm$|^reflect\.`)

func (w *walker) number(n uint64) {
	w.out = binary.AppendUvarint(w.out, n)
}

func (w *walker) text(s string) {
	w.number(uint64(len(s)))
	w.out = append(w.out, s...)
}

func (w *walker) flag(b bool) bool {
	if b {
		w.number(1)
	} else {
		w.number(0)
	}
	return b
}

func (w *walker) value(v reflect.Value, place string) {
	switch kind := v.Kind(); {
	case kind == reflect.Bool:
		w.flag(v.Bool())
	case v.CanInt():
		w.out = binary.AppendVarint(w.out, v.Int())
	case v.CanUint():
		w.number(v.Uint())
	case v.CanFloat():
		w.number(math.Float64bits(v.Float()))
	case v.CanComplex():
		w.text(fmt.Sprint(v.Complex()))
	case kind == reflect.String:
		w.text(v.String())
	case kind == reflect.Array:
		w.elements(v, place)
	case kind == reflect.Struct:
		for _, f := range w.fieldsOf(v.Type()) {
			w.value(v.Field(f.index), f.name)
		}
	case w.flag(v.IsNil()):
	case kind == reflect.Interface:
		w.text(v.Elem().Type().PkgPath())
		w.text(v.Elem().Type().String())
		w.value(v.Elem(), place)
	case kind == reflect.Pointer || kind == reflect.Slice || kind == reflect.Map:
		w.follow(v, place)
	case kind == reflect.Func && !closureName.MatchString(runtime.FuncForPC(v.Pointer()).Name()):
		w.text(runtime.FuncForPC(v.Pointer()).Name())
	default:
		panic(usageError(fmt.Sprintf("the key cannot read %s (%s): skip the field, and add any state in it to the key", place, v.Type())))
	}
}

func (w *walker) fieldsOf(t reflect.Type) []field {
	fields, known := w.fields[t]
	if !known {
		for i := range t.NumField() {
			f := t.Field(i)
			name := t.Name() + "." + f.Name
			skipped := slices.ContainsFunc(w.skip, func(s string) bool { return s == f.Name || s == name || s == f.Type.String() })
			if !skipped && t != reflect.TypeFor[World]() {
				fields = append(fields, field{i, name})
			}
		}
		w.fields[t] = fields
	}
	return fields
}

func (w *walker) elements(v reflect.Value, place string) {
	w.number(uint64(v.Len()))
	for i := range v.Len() {
		w.value(v.Index(i), place)
	}
}

// follow writes the target of a pointer, slice or map on the first visit, and only its number on later visits.
func (w *walker) follow(v reflect.Value, place string) {
	ref, size := reference{address: v.Pointer(), typ: v.Type()}, uintptr(0)
	switch v.Kind() {
	case reflect.Pointer:
		size = v.Type().Elem().Size()
	case reflect.Slice:
		ref.length, size = v.Len(), uintptr(v.Cap())*v.Type().Elem().Size()
	}
	// The address of an empty block is arbitrary.
	if size > 0 || v.Kind() == reflect.Map {
		if number, known := w.visited[ref]; w.flag(known) {
			w.number(uint64(number))
			return
		}
		w.visited[ref] = len(w.visited)
		if w.sharing {
			w.blocks = append(w.blocks, block{ref.address, ref.address + max(size, 1), len(w.blocks)})
		} else {
			defer delete(w.visited, ref)
		}
	} else {
		w.flag(false)
	}
	switch v.Kind() {
	case reflect.Pointer:
		w.value(v.Elem(), place)
	case reflect.Slice:
		w.elements(v, place)
	default:
		w.entries(v, place)
	}
}

func (w *walker) entries(v reflect.Value, place string) {
	type entry struct {
		key, value reflect.Value
		order      []byte
	}
	entries := make([]entry, 0, v.Len())
	for it := v.MapRange(); it.Next(); {
		key := it.Key()
		entries = append(entries, entry{key, it.Value(), w.preview(key, place)})
	}
	slices.SortFunc(entries, func(a, b entry) int {
		if order := bytes.Compare(a.order, b.order); order != 0 {
			return order
		}
		return bytes.Compare(w.preview(a.value, place), w.preview(b.value, place))
	})
	w.number(uint64(len(entries)))
	for _, e := range entries {
		w.value(e.key, place)
		w.value(e.value, place)
	}
}

// preview encodes a value without marking anything as visited.
func (w *walker) preview(v reflect.Value, place string) []byte {
	scratch := walker{skip: w.skip, sharing: w.sharing, fields: w.fields}
	if !v.CanInt() && !v.CanUint() && v.Kind() != reflect.String {
		scratch.visited = maps.Clone(w.visited)
	}
	scratch.value(v, place)
	return scratch.out
}

// overlaps writes how blocks overlap, as two slices of one array do, or a struct and a pointer to its field.
func (w *walker) overlaps() {
	slices.SortFunc(w.blocks, func(a, b block) int { return cmp.Or(cmp.Compare(a.start, b.start), a.number-b.number) })
	positions := make([][2]uint64, len(w.blocks))
	var group block
	for _, b := range w.blocks {
		if b.start >= group.end {
			group = b
		}
		group.end = max(group.end, b.end)
		positions[b.number] = [2]uint64{uint64(group.number), uint64(b.start - group.start)}
	}
	for _, position := range positions {
		w.number(position[0])
		w.number(position[1])
	}
}
