//go:build go1.25

// The adapter rebuilds itself, and must test the same program that the user has built. This file finds the flags of the first build.

package lockstep

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"runtime/debug"
	"slices"
	"strings"
)

// commandVariable contains the binding's command as JSON. A program does not record flags such as -mod and -overlay.
const commandVariable = "LOCKSTEP_ADAPTER_COMMAND"

var refusedFlags = map[string]string{
	"-race":  "the kit reads nodes without locks, and the race detector schedules goroutines at random",
	"-cover": "the kit ends the adapter before it can write its counters",
}

// recordedFlags are those that a program's build information shows if they were set.
var recordedFlags = strings.Fields("-asan -asmflags -gcflags -ldflags -msan -pgo -tags -trimpath")

// flagsWithValue are the flags of `go run` whose value may be the next argument.
var flagsWithValue = strings.Fields(`-C -asmflags -buildmode -compiler -covermode -coverpkg -debug-actiongraph -debug-runtime-trace
	-debug-trace -exec -gccgoflags -gcflags -installsuffix -ldflags -mod -modfile -overlay -p -pgo -pkgdir -tags -toolexec`)

// userBuild describes how the user has built this program.
type userBuild struct {
	flags   []string // without -overlay, because Go uses only one overlay
	overlay string
	files   []string // set if the command lists files in place of a package
}

func findBuild(info *debug.BuildInfo, goFlags string) (userBuild, error) {
	var build userBuild
	// The rebuild inherits GOFLAGS, so only its overlay is needed.
	for _, flag := range regexp.MustCompile(`"[^"]*"|'[^']*'|\S+`).FindAllString(goFlags, -1) {
		if file, isOverlay := strings.CutPrefix(strings.TrimLeft(strings.Trim(flag, `"'`), "-"), "overlay="); isOverlay {
			build.overlay = file
		}
	}
	arguments := goRunArguments()
	for _, setting := range info.Settings {
		if reason, isRefused := refusedFlags[setting.Key]; isRefused {
			return build, fmt.Errorf("the Raft adapter cannot run with %s, because %s. Remove the flag from the command or from GOFLAGS",
				setting.Key, reason)
		}
		if arguments == nil && slices.Contains(recordedFlags, setting.Key) {
			build.flags = append(build.flags, setting.Key+"="+setting.Value)
		}
	}
	build.parse(arguments)
	return build, nil
}

func (b *userBuild) parse(arguments []string) {
	for ; len(arguments) > 1 && strings.HasPrefix(arguments[0], "-"); arguments = arguments[1:] {
		flag := "-" + strings.TrimLeft(arguments[0], "-")
		if slices.Contains(flagsWithValue, flag) {
			flag, arguments = flag+"="+arguments[1], arguments[1:]
		}
		switch name, value, _ := strings.Cut(flag, "="); name {
		case "-overlay":
			b.overlay = value
		case "-C": // this process already runs in that folder
		case "-": // "--" only ends the flags
		default:
			b.flags = append(b.flags, flag)
		}
	}
	for ; len(arguments) > 0 && strings.HasSuffix(arguments[0], ".go"); arguments = arguments[1:] {
		b.files = append(b.files, arguments[0])
	}
}

// goRunArguments returns what follows `go run` in the command that has started this program, or nil if there is no such command.
func goRunArguments() []string {
	var ofBinding []string
	_ = json.Unmarshal([]byte(os.Getenv(commandVariable)), &ofBinding)
	// Linux also shows a command inside a script.
	ofParent, _ := os.ReadFile(fmt.Sprintf("/proc/%d/cmdline", os.Getppid()))
	for _, command := range [][]string{strings.Split(string(ofParent), "\x00"), ofBinding} {
		if len(command) < 3 || strings.TrimSuffix(filepath.Base(command[0]), ".exe") != "go" {
			continue
		}
		rest := command[1:]
		if strings.TrimLeft(rest[0], "-") == "C" {
			rest = rest[2:]
		}
		if at := slices.Index(rest, "run"); at >= 0 {
			return rest[at+1:]
		}
	}
	return nil
}

// replacements reads the user's overlay, and makes the replaced paths absolute.
func (b userBuild) replacements() (map[string]string, error) {
	var overlay struct{ Replace map[string]string }
	if b.overlay != "" {
		text, err := os.ReadFile(b.overlay)
		if err == nil {
			err = json.Unmarshal(text, &overlay)
		}
		if err != nil {
			return nil, fmt.Errorf("cannot read the overlay %s: %w", b.overlay, err)
		}
	}
	replacements := map[string]string{}
	for path, replacement := range overlay.Replace {
		absolute, err := filepath.Abs(path)
		if err != nil {
			return nil, err
		}
		replacements[absolute] = replacement
	}
	return replacements, nil
}
