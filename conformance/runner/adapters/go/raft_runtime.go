//go:build go1.25

// Each node runs in a bubble, the runtime's mechanism behind testing/synctest. An ordinary bubble is not enough: its clock stops while
// a goroutine waits for a mutex, and its scheduling is random. So the adapter rebuilds itself with `go run -overlay` and the patches
// below. The patched files are copies in Go's build cache, and the Go installation is not changed.

package lockstep

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	_ "unsafe" // for go:linkname
)

// bubbles is shared with the patched runtime, and is zero without it. The fields must match those in runtimeAdditions.
//
//go:linkname bubbles runtime.lockstep
var bubbles struct {
	run        func(main func())
	wait       func()       // returns when all other goroutines of the bubble are blocked
	now        func() int64 // the bubble's Unix time in nanoseconds
	nextTimer  func() int64 // no timer fires before this Unix time in nanoseconds; 0 if there is no timer
	liveTimer  func() int64 // like nextTimer, but exact: it ignores timers that were stopped or postponed
	skipStall  func()       // this goroutine's next stall point does not count
	neverStall func()       // this goroutine has no stall points
	onStall    func(pc uintptr, isSkipped bool) (isUserCode bool)
	onPanic    func(cause any)
	onLockWait func() (onEnd func())
	onLock     func(mutex uintptr, isTaken bool)
	isUserCode func(pc uintptr) bool
	seed       *uint64
	onExit     func() // is called if a node calls os.Exit
	isLate     bool   // whether timers end late
	lateness   int64  // the nanoseconds by which the monotonic clock is ahead of the timers
}

const runtimeAdditions = `
//go:linkname lockstep
var lockstep struct {
	run        func(func())
	wait       func()
	now        func() int64
	nextTimer  func() int64
	liveTimer  func() int64
	skipStall  func()
	neverStall func()
	onStall    func(uintptr, bool) bool
	onPanic    func(any)
	onLockWait func() func()
	onLock     func(uintptr, bool)
	isUserCode func(uintptr) bool
	seed       *uint64
	onExit     func()
	isLate     bool
	lateness   int64
}

func init() {
	lockstep.run, lockstep.wait = synctestRun, synctestWait
	lockstep.now = func() int64 { return getg().bubble.now }
	lockstep.nextTimer = func() int64 { return getg().bubble.timers.wakeTime() }
	lockstep.liveTimer = lockstepLiveTimer
	lockstep.skipStall = func() { getg().lockstepSkips = true }
	lockstep.neverStall = func() { lockstepCount(1) }
}

func lockstepLiveTimer() (when int64) {
	for _, entry := range getg().bubble.timers.heap {
		if t := entry.timer; t.state&timerZombie == 0 && t.when > 0 && (when == 0 || t.when < when) {
			when = t.when
		}
	}
	return when
}

//go:linkname lockstepStall sync.lockstepStall
func lockstepStall(pc uintptr) {
	gp := getg()
	if gp.bubble == nil || gp != gp.m.curg || gp.lockstepLocks > 0 {
		return
	}
	gp.lockstepLocks++ // onStall takes locks too
	if lockstep.onStall(pc, gp.lockstepSkips) {
		gp.lockstepSkips = false
	}
	gp.lockstepLocks--
}

//go:linkname lockstepCount sync.lockstepCount
func lockstepCount(change int32) {
	gp := getg()
	gp.lockstepLocks = max(0, gp.lockstepLocks+change) // one goroutine may unlock for another
}

//go:linkname lockstepOwn sync.lockstepOwn
func lockstepOwn(mutex uintptr, isTaken bool) {
	if lockstep.onLock != nil && getg().bubble != nil {
		lockstep.onLock(mutex, isTaken)
	}
}

//go:linkname lockstepIsUserCode sync.lockstepIsUserCode
func lockstepIsUserCode(pc uintptr) bool {
	return lockstep.isUserCode != nil && lockstep.isUserCode(pc)
}

//go:linkname lockstepRand
func lockstepRand() uint64 {
	if lockstep.seed != nil {
		*lockstep.seed += 0x9e3779b97f4a7c15
	}
	return lockstepPeek()
}

func lockstepPeek() uint64 {
	if lockstep.seed == nil {
		return rand()
	}
	x := *lockstep.seed
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}
`

// In a replacement, @ stands for the original text.
var patches = []struct{ file, original, replacement string }{
	{"runtime/synctest.go", "\ntype synctestDeadlockError struct", runtimeAdditions + "@"},
	// A goroutine that waits for a mutex is idle, and the real time of its wait does not decide who gets the mutex.
	{"runtime/runtime2.go", "return isIdleInSynctest[w]", "@ || w.isMutexWait()"},
	{"runtime/sema.go", "func internal_sync_nanotime() int64 {", "@ return 1;"},
	// Goroutines run in the order in which they became ready, and each runs until it blocks.
	{"runtime/proc.go", "func runqput(pp *p, gp *g, next bool) {", "@ next = false;"},
	{"runtime/proc.go", "func retake(now int64) uint32 {", "@ if lockstep.seed != nil { return 0 };"},
	{"runtime/proc.go", "pp.schedtick%61 == 0", "lockstep.seed == nil && @"},
	// The node's seed decides select statements, simultaneous timers and math/rand.
	{"runtime/select.go", "cheaprandn(uint32(norder + 1))", "lockstepRand() % uint64(norder+1)"},
	{"runtime/time.go", "t.rand = cheaprand()", "t.rand = uint32(lockstepRand())"},
	{"math/rand/rand.go", "runtime_rand runtime.rand", "runtime_rand runtime.lockstepRand"},
	{"math/rand/v2/rand.go", "runtime_rand runtime.rand", "runtime_rand runtime.lockstepRand"},
	// Maps do not advance the seed, because libraries fill their caches only in the first schedule.
	// A map that starts on the stack gets its hash seed elsewhere, so its order still varies if it grows beyond 8 entries.
	{"runtime/rand.go", "func maps_rand() uint64 {", "@ return lockstepPeek();"},
	{"runtime/rand.go", "globalRand.state.Init(*seed)", "clear(seed[:]); @"},
	// A panic in any goroutine fails the step, and not the process.
	{"runtime/panic.go", "preprintpanics(&p)", "if gp.bubble != nil { lockstep.onPanic(e) }; @"},
	{"runtime/panic.go", "func sync_fatal(s string) {", "@ if getg().bubble != nil { lockstep.onPanic(s) };"},
	{"runtime/panic.go", "func internal_sync_fatal(s string) {", "@ if getg().bubble != nil { lockstep.onPanic(s) };"},
	{"runtime/proc.go", "func os_beforeExit(exitCode int) {", "@ if lockstep.onExit != nil && getg().bubble != nil { lockstep.onExit() };"},
	// After a real sleep, more than its duration has passed, and code may rely on that. So the monotonic clock gains a nanosecond
	// whenever time passes. The timers and Unix time, from which code seeds its timeouts, stay exact.
	{"runtime/synctest.go", "bubble.now = next", "@; if lockstep.isLate { lockstep.lateness++ }"},
	{"runtime/time.go", "return sec, nsec, 0", "return sec, nsec, bubble.now + lockstep.lateness"},
	// A pool would move timers and channels between bubbles. It may drop any item, so it drops those of the user's code.
	{"sync/pool.go", "import (", `@ "internal/runtime/sys";`},
	{"sync/pool.go", "func (p *Pool) Put(x any) {", "@ if lockstepIsUserCode(sys.GetCallerPC()) { return };"},
	// See raft_waits.go.
	{"runtime/sema.go", "skipframes int, reason waitReason) {", "@ if reason.isMutexWait() && getg().bubble != nil { defer lockstep.onLockWait()() };"},
	{"sync/mutex.go", "import (", `@ "unsafe";`},
	{"sync/mutex.go", "m.mu.Lock()", "@; lockstepOwn(uintptr(unsafe.Pointer(m)), true)"},
	{"sync/mutex.go", "m.mu.Unlock()", "@; lockstepOwn(uintptr(unsafe.Pointer(m)), false)"},
	{"sync/runtime.go", "func fatal(string)", "@; func lockstepOwn(uintptr, bool); func lockstepIsUserCode(uintptr) bool"},
	// Each goroutine counts its locks, because a stall under a lock could block other nodes, or show Restart a half-updated node.
	{"runtime/runtime2.go", " *synctestBubble\n", " *synctestBubble; lockstepLocks int32; lockstepSkips bool\n"},
	{"runtime/proc.go", "func gdestroy(gp *g) {", "@ gp.lockstepLocks, gp.lockstepSkips = 0, false;"},
	{"sync/runtime.go", "func fatal(string)", "@; func lockstepStall(uintptr); func lockstepCount(int32)"},
	{"sync/mutex.go", "m.mu.Lock()", "@; lockstepCount(1)"},
	{"sync/mutex.go", "return m.mu.TryLock()", "if !m.mu.TryLock() { return false }; lockstepCount(1); return true"},
	{"sync/mutex.go", "m.mu.Unlock()", "@; lockstepCount(-1)"},
	{"sync/rwmutex.go", "if rw.readerCount.Add(1) < 0 {", "lockstepCount(1); @"},
	{"sync/rwmutex.go", "if rw.readerCount.CompareAndSwap(c, c+1) {", "@ lockstepCount(1);"},
	{"sync/rwmutex.go", "func (rw *RWMutex) RUnlock() {", "@ lockstepCount(-1);"},
	// These are the stall points. The first point after a sleep is skipped, because it would only make the sleep longer.
	{"sync/mutex.go", "import (", `@ "internal/runtime/sys";`},
	{"sync/rwmutex.go", "import (", `@ "internal/runtime/sys";`},
	{"sync/mutex.go", "func (m *Mutex) Lock() {", "@ lockstepStall(sys.GetCallerPC());"},
	{"sync/rwmutex.go", "func (rw *RWMutex) Lock() {", "@ lockstepStall(sys.GetCallerPC());"},
	{"sync/rwmutex.go", "func (rw *RWMutex) RLock() {", "@ lockstepStall(sys.GetCallerPC());"},
	{"runtime/chan.go", "func chansend1(c *hchan, elem unsafe.Pointer) {", "@ lockstepStall(sys.GetCallerPC());"},
	{"runtime/select.go", "nsends, nrecvs int, block bool) (int, bool) {", "@ if block && nsends > 0 { lockstepStall(sys.GetCallerPC()) };"},
	{"runtime/time.go", "func timeSleep(ns int64) {", "@ getg().lockstepSkips = true;"},
	// These patches only save time. Most goroutines would outgrow a smaller stack, and a heap without collections has many page faults.
	{"runtime/stack.go", "var startingStackSize uint32 = fixedStack", "var startingStackSize uint32 = max(fixedStack, 8192)"},
	{"runtime/proc.go", "newg = malg(stackMin)", "newg = malg(int32(startingStackSize) - stackSystem)"},
	{"runtime/mheap.go", "h.pages.grow(v, nBase-v)", "sysHugePage(unsafe.Pointer(v), nBase-v); @"},
}

const rebuiltVariable = "LOCKSTEP_GO_REBUILT"

// runPatched runs this program again with the patched runtime. mainFolder is used if the program was built from a list of files.
func runPatched(mainFolder string) error {
	info, hasInfo := debug.ReadBuildInfo()
	if !hasInfo || os.Getenv(rebuiltVariable) != "" {
		return errors.New("the Raft adapter cannot rebuild itself. Start it with `go run`, inside its module")
	}
	settings, err := exec.Command("go", "env", "-json", "GOROOT", "GOCACHE", "GOMODCACHE", "GOVERSION", "GOFLAGS").Output()
	if err != nil {
		return fmt.Errorf("the Raft adapter needs the go command: %w", err)
	}
	env := decode[map[string]string]("the output of go env", settings)
	build, err := findBuild(info, env["GOFLAGS"])
	if err != nil {
		return err
	}
	root := env["GOROOT"]
	folder := filepath.Join(env["GOCACHE"], fmt.Sprintf("lockstep-%.8x", sha256.Sum256(fmt.Append(nil, root, env["GOVERSION"], patches))))
	if err := os.MkdirAll(folder, 0o777); err != nil {
		return err
	}
	// A downloaded toolchain is in the module cache, whose paths an overlay cannot name.
	if strings.HasPrefix(root, env["GOMODCACHE"]) {
		root = filepath.Join(folder, "root")
		if err := os.Symlink(env["GOROOT"], root); err != nil && !errors.Is(err, os.ErrExist) {
			return err
		}
	}
	overlay, err := writeOverlay(root, folder, build)
	if err != nil {
		return err
	}
	target := build.files
	if target == nil {
		target = []string{strings.Replace(info.Path, "command-line-arguments", mainFolder, 1)}
	}
	arguments := slices.Concat([]string{"run", "-overlay", overlay}, build.flags, target, os.Args[1:])
	command := exec.Command(filepath.Join(root, "bin", "go"), arguments...)
	command.Stdin, command.Stdout, command.Stderr = os.Stdin, os.Stdout, os.Stderr
	// An old go.mod selects timers that bubbles do not support, and a rand.Seed that all nodes would share.
	command.Env = append(os.Environ(), rebuiltVariable+"=1", "GOROOT="+root, "GOTOOLCHAIN=local",
		"GODEBUG="+os.Getenv("GODEBUG")+",asynctimerchan=0,randseednop=1,randautoseed=1")
	return command.Run()
}

// writeOverlay returns the path of the file for -overlay, which includes the user's own overlay.
func writeOverlay(root, folder string, build userBuild) (string, error) {
	copies, err := build.replacements()
	if err != nil {
		return "", err
	}
	sources := map[string]string{}
	for _, patch := range patches {
		path := filepath.Join(root, "src", patch.file)
		if sources[path] == "" {
			if _, isReplaced := copies[path]; isReplaced {
				return "", fmt.Errorf("the overlay %s replaces %s, which the Raft adapter must patch", build.overlay, patch.file)
			}
			source, err := os.ReadFile(path)
			if err != nil {
				return "", err
			}
			sources[path], copies[path] = string(source), filepath.Join(folder, strings.ReplaceAll(patch.file, "/", "-"))
		}
		if strings.Count(sources[path], patch.original) != 1 {
			return "", fmt.Errorf("the Raft adapter does not support %s, because %s has changed. Update the library, or set GOTOOLCHAIN=go1.26.8",
				runtime.Version(), patch.file)
		}
		sources[path] = strings.Replace(sources[path], patch.original, strings.Replace(patch.replacement, "@", patch.original, 1), 1)
	}
	for path, source := range sources {
		if err := writeAtomically(copies[path], []byte(source)); err != nil {
			return "", err
		}
	}
	content := encode(map[string]any{"Replace": copies})
	overlay := filepath.Join(folder, fmt.Sprintf("overlay-%.8x.json", sha256.Sum256(content)))
	return overlay, writeAtomically(overlay, content)
}

// writeAtomically is needed because several adapters start at once.
func writeAtomically(path string, content []byte) error {
	partial := fmt.Sprint(path, ".", os.Getpid())
	if err := os.WriteFile(partial, content, 0o666); err != nil {
		return err
	}
	return os.Rename(partial, path)
}
