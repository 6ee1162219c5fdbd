// An adapter that does what each action says. With arguments, it replays those files and prints the failures.
package main

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"

	"project/lockstep"
)

type constants struct {
	Initial map[string]any
}

type action struct {
	Type  string `json:"type"`
	Set   map[string]any
	Took  []any
	Owes  []any
	Send  [][3]any
	Print string
}

type system struct {
	variables map[string]any
	copies    int
}

func act(s *system, a action, world *lockstep.World) {
	maps.Copy(s.variables, a.Set)
	clear(a.Set) // later uses of the action must not notice
	fmt.Print(a.Print)
	if a.Took != nil {
		world.Took(a.Took...)
	}
	world.Owes(a.Owes...)
	for _, m := range a.Send {
		world.Send(m[0].(string), m[1], m[2])
	}
	switch a.Type {
	case "Name":
		s.variables["x"] = world.Node
	case "Leak":
		go func() { select {} }()
	case "Fail":
		panic("planted")
	}
}

func main() {
	adapter := lockstep.Adapter[constants, *system, action]{
		Create: func(c constants, _ *lockstep.World) *system { return &system{variables: c.Initial} },
		Act:    act,
		Read:   func(s *system) any { return s.variables },
	}
	if os.Getenv("OPTIONAL") != "" {
		adapter.Key = func(s *system) string { return fmt.Sprint("copies: ", s.copies) }
		adapter.Copy = func(s *system) *system { return &system{maps.Clone(s.variables), s.copies + 1} }
		adapter.Actions = func(*system, constants) []action { return []action{{Type: "Name"}} }
	}
	if len(os.Args) == 1 {
		adapter.Serve()
	}
	for _, file := range os.Args[1:] {
		failure := ""
		if err := adapter.Replay(file); err != nil {
			failure = err.Error()
		}
		json.NewEncoder(os.Stdout).Encode(failure)
	}
}
