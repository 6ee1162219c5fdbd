"""Connects a Raft that uses asyncio to Lockstep's Raft kit: create a `RaftAdapter`, and call `serve`.

Each node has its own event loop, virtual clock and random numbers. The manual's page is docs/raft-kit.md.
"""

from __future__ import annotations

import asyncio
import collections
import contextlib
import dataclasses
import functools
import heapq
import itertools
import math
import os
import pickle
import random
import runpy
import subprocess
import sys
import threading
import time
import uuid
from collections.abc import Callable, Iterator
from typing import Any, Generic, NoReturn, TypeVar

from lockstep import Action, Adapter, Constants, World, _encode, _PicklingWorld

Node = TypeVar("Node")

_WAIT_SECONDS = 0.01
# Each turn of a loop takes this long, because code that sleeps until `now > deadline` needs a clock that moves.
_TURN_SECONDS = 1e-6
_MAX_TURNS = 100_000
# A Tick gives up on a silent node after this many timers, or ten times as many if they span less than _TICK_SECONDS.
_TICK_TIMERS = 300
_TICK_SECONDS = 10
# A timer beyond this delay stands for "never".
_NEVER_SECONDS = 3600
_EPOCH = 1_700_000_000
# These are two classes in Python 3.10, and one class later.
_TIMEOUTS = tuple(dict.fromkeys([TimeoutError, asyncio.TimeoutError]))
_NoReply = type("TimeoutError", _TIMEOUTS, {})


@dataclasses.dataclass(frozen=True, kw_only=True)
class RaftAdapter(Generic[Node]):
    """The functions that bind one node. Each may be async. `query`, `transfer`, `compact` and `reconfigure` refuse by raising."""

    create: Callable[[RaftWorld], Any]
    """Starts a voter with empty storage, and returns the node."""
    deliver: Callable[[Node, Any, str], object]
    """Gets a message and its sender. The result is the reply to a `call`."""
    submit: Callable[[Node, str], object]
    """Gives the node a command. An awaitable result may raise or never finish."""
    read: Callable[[Node], object]
    """Returns term, role, log, commitIndex and applied, and optionally snapshotIndex, members and oldMembers."""
    restart: Callable[[Node, RaftWorld], Any] | None = None
    """Returns a new node with what the crashed node has stored. Without it, set "restarts": false."""
    tick: Callable[[Node], object] | None = None
    """Lets time pass for code that has no timers."""
    teardown: Callable[[Node], object] | None = None
    """Releases the node's resources before the next schedule replaces it."""
    acknowledges: bool = False
    """Whether any result of `submit` but False means that the command is committed. Followers then get commands too, and may raise."""
    query: Callable[[Node], object] | None = None
    """Reads linearizably. Returns the last command in the state machine, or None."""
    transfer: Callable[[Node, str], object] | None = None
    """Asks a leader to hand over to the named node."""
    compact: Callable[[Node], object] | None = None
    """Asks the node to take a snapshot and trim its log."""
    reconfigure: Callable[[Node, str, str, list[str]], object] | None = None
    """Gets "add" or "remove", the member, and the wanted list of members."""

    def serve(self) -> None:
        """Answers Lockstep's requests. It first starts the script again, so the code before this call runs twice."""
        if not isinstance(time.monotonic, _PerNode):
            _relaunch()
        hosts: dict[str, _Host] = {}

        def create(constants: Constants, world: World) -> _Host:
            if not isinstance(world, _PicklingWorld):
                raise RuntimeError('a RaftAdapter needs "kit": "raft" in the binding')
            if world.node in hosts:
                hosts.pop(world.node).close()
            host = hosts[world.node] = _Host(self, world, constants["peers"])
            host.start(self.create)
            return host

        Adapter(create=create, act=lambda host, step, _: host.step(step), read=_Host.report).serve()
        for host in hosts.values():
            host.close()
        if _unstoppable:
            os._exit(0)


class RaftWorld:
    """A node's network and storage. Messages and stored values are copied with pickle."""

    def __init__(self, host: _Host, node: str, peers: list[str]) -> None:
        self.node = node
        self.peers = peers
        self.disk = RaftDisk(host)
        self._host = host

    def send(self, to: str, message: object) -> None:
        self._host.send(to, message, {})

    async def call(self, to: str, request: object, timeout: float | None = 1) -> Any:
        """Returns the result of the receiver's `deliver`. Raises TimeoutError after `timeout` virtual seconds."""
        host = self._host
        number = next(host.call_ids)
        reply = host.calls[number] = host.loop.create_future()

        def expire() -> None:
            if not reply.done():
                reply.set_exception(_NoReply(f"the call from {self.node} to {to} got no reply"))

        host.send(to, request, {"request": number})
        timer = host.loop.call_later(math.inf if timeout is None else timeout, expire)
        try:
            return await reply
        finally:
            timer.cancel()
            host.calls.pop(number, None)

    async def pause(self) -> None:
        """Marks a place where real I/O takes time. The search may run other steps here, or crash the node."""
        await self._host.loop.pause()


class RaftDisk:
    """A key-value store. Reads see all writes, but a crash loses the writes that no `sync` has covered."""

    def __init__(self, host: _Host) -> None:
        self._host = host
        self._values: dict[str, bytes] = {}
        self._durable: dict[str, bytes] = {}
        self._started = self._finished = 0

    def get(self, key: str, default: Any = None) -> Any:
        return self._host.wire._unpickle(f"the stored value {key!r}", self._values[key]) if key in self._values else default

    def set(self, key: str, value: object) -> None:
        try:
            self._values[key] = pickle.dumps(value)
        except Exception as error:
            self._host.wire._fail(f"pickle the stored value {key!r}", error)

    def delete(self, key: str) -> None:
        self._values.pop(key, None)

    def keys(self) -> list[str]:
        return list(self._values)

    async def sync(self) -> None:
        """Pauses, and then makes the writes from before the pause durable."""
        self._started += 1
        number, values = self._started, dict(self._values)
        await self._host.loop.pause()
        # A later sync may have finished first.
        if number > self._finished:
            self._finished, self._durable = number, values

    def _crash(self) -> None:
        self._values = dict(self._durable)


class _Host:
    """Takes the kit's steps on one node, for one schedule."""

    def __init__(self, adapter: RaftAdapter[Any], wire: _PicklingWorld, peers: list[str]) -> None:
        self.adapter = adapter
        self.wire = wire
        self.receivers = [wire.node, *peers]
        self.world = RaftWorld(self, wire.node, peers)
        self.loop = _Loop(1000, random.Random(wire.node))
        # Collecting a crashed loop would run its `finally` blocks, which could write to the storage of the new node.
        self.crashed: list[_Loop] = []
        self.node: Any = None
        self.state: Any = None
        self.call_ids = itertools.count()
        self.calls: dict[int, asyncio.Future[Any]] = {}
        self.overlapping: list[Action] = []
        self.answers: list[dict[str, object]] = []
        self.has_sent = False
        self.supports = [name for name in ("acknowledges", "query", "transfer", "compact", "reconfigure") if getattr(adapter, name)]
        self.supports += ["overlap"] if adapter.tick else ["overlap", "clock", "time"]

    def start(self, make: Callable[[RaftWorld], object]) -> None:
        with self.loop.running():
            self.node = self.loop.finish("create or restart", lambda: make(self.world))
            self.read()

    def restart(self) -> None:
        if self.adapter.restart is None:
            raise RuntimeError('the RaftAdapter has no `restart`. Add it, or set "restarts": false in the binding')
        self.crashed.append(self.loop)
        self.loop = _Loop(self.loop.now, self.loop.random)
        self.calls.clear()
        self.overlapping.clear()
        self.world.disk._crash()
        self.start(functools.partial(self.adapter.restart, self.node))

    def close(self) -> None:
        if self.adapter.teardown and self.node is not None:
            with self.loop.running():
                # The schedule is over, so only an exception from `teardown` itself counts.
                self.loop.is_judged, self.loop.pause_to_hold = False, None
                while self.loop.held():
                    self.loop.resume()
                self.loop.finish("teardown", functools.partial(self.adapter.teardown, self.node))
        for loop in [*self.crashed, self.loop]:
            loop.discard()

    def send(self, to: str, message: object, ids: dict[str, int]) -> None:
        self.loop.require_running()
        if to not in self.receivers:
            self.wire._fail(f"send the message {message!r:.200} to {to!r}", ValueError(f"the nodes are {', '.join(self.receivers)}"))
        self.has_sent = True
        self.wire.send(to, message, ids)

    def step(self, step: Action) -> None:
        loop, kind = self.loop, step["type"]
        self.answers, self.has_sent = [], False
        loop.pauses, loop.pause_to_hold = 0, step.get("pause")
        if kind == "Restart":
            return self.restart()
        if step.get("overlaps"):
            return self.overlapping.append(step)
        with loop.running():
            while self.overlapping:
                loop.create_task(self.deliver(self.overlapping.pop(0)))
            if step.get("after"):
                loop.advance(step["after"] / 1000)
            match kind:
                case "Deliver":
                    loop.create_task(self.deliver(step))
                case "Tick" if self.adapter.tick:
                    loop.create_task(_call(self.adapter.tick, self.node))
                case "Tick":
                    self.tick()
                case "Wait":
                    if "after" not in step:
                        loop.advance(_WAIT_SECONDS)
                case "Resume":
                    loop.resume()
                case _:
                    arguments = [step[field] for field in _ARGUMENTS[kind]]
                    loop.create_task(self.request(step, getattr(self.adapter, kind.lower()), arguments))
            loop.settle()
            self.read()

    async def deliver(self, step: Action) -> None:
        ids = step["payload"]
        if "reply" in ids:
            reply = self.calls.get(ids["reply"])
            if reply and not reply.done():
                reply.set_result(step["message"])
            return
        result = await _call(self.adapter.deliver, self.node, step["message"], step["from"])
        if "request" in ids:
            self.send(step["from"], result, {"reply": ids["request"]})

    async def request(self, step: Action, hook: Callable[..., object], arguments: list[object]) -> None:
        """Runs a client's request, which the node may refuse. The exceptions that a typo causes are bugs, and not refusals."""
        may_refuse = step["type"] != "Submit" or self.adapter.acknowledges
        try:
            result = hook(self.node, *arguments)
            may_refuse = True
            result = await _call(lambda: result)
        except Exception as error:
            is_bug = isinstance(error, NameError | AttributeError | TypeError | AssertionError)
            if may_refuse and not is_bug:
                return
            raise
        if step["type"] == "Query":
            self.answers.append({"id": step["id"], "value": result})
        elif step["type"] == "Submit" and self.adapter.acknowledges and result is not False:
            self.answers.append({"id": step["command"]})

    def tick(self) -> None:
        """Fires timers until the node does something."""
        before = _encode(self.state), self.loop.held()
        for _ in self.loop.fire_timers():
            if self.has_sent or self.answers or (_encode(self.read()), self.loop.held()) != before:
                return

    def read(self) -> object:
        try:
            self.state = self.adapter.read(self.node)
            if hasattr(self.state, "__await__"):
                self.state = self.loop.observe(self.state)
        except Exception:
            # A paused node may be half updated, or hold a lock that `read` needs.
            if self.loop.failure or not self.loop.held():
                raise
            self.state = {}
        return self.state

    def report(self) -> object:
        loop, state = self.loop, self.state
        due = loop.next_timer() <= loop.now + _WAIT_SECONDS
        kit = {"supports": self.supports, "answers": self.answers, "pauses": loop.pauses, "paused": len(loop.held()), "due": due}
        if "time" in self.supports and (delay := loop.next_timer() - loop.now) <= _NEVER_SECONDS:
            kit["next"] = max(1, math.ceil(delay * 1000))
        return {**(dataclasses.asdict(state) if hasattr(state, "__dataclass_fields__") else state), "kit": kit}


_ARGUMENTS = {"Submit": ["command"], "Query": [], "Transfer": ["to"], "Compact": [], "Reconfigure": ["change", "member", "members"]}


async def _call(function: Callable[..., Any], *arguments: object) -> Any:
    awaited, result = None, function(*arguments)
    # An async function may return a future, which must not count as an acknowledgement before it is done.
    while result is not awaited and hasattr(type(result), "__await__"):
        awaited, result = result, await result
    return result


class _Task(asyncio.Task[Any]):
    """A task whose place in a set, such as a result of `asyncio.wait`, does not depend on its address."""

    collector: object = None
    """The task that gave this task to `gather`, `wait` or `as_completed`."""

    def __init__(self, coroutine: Any, loop: _Loop, **options: Any) -> None:
        self.number = next(loop.ids)
        super().__init__(coroutine, loop=loop, **options)

    def __hash__(self) -> int:
        return self.number

    def add_done_callback(self, callback: Any, /, **options: Any) -> None:
        if getattr(callback, "__module__", None) == "asyncio.tasks":
            self.collector = asyncio.current_task()
        super().add_done_callback(callback, **options)

    def unhandled(self) -> BaseException | None:
        # asyncio clears this flag when the code retrieves the exception.
        error = self.exception() if self._log_traceback else None
        # Code that has its majority may leave the other calls to time out.
        is_optional = self.collector or getattr(self.get_coro(), "__qualname__", "") == RaftWorld.call.__qualname__
        is_timeout = error and any(isinstance(cause, _TIMEOUTS) for cause in (error, error.__cause__))
        return None if is_optional and is_timeout else error


# Coroutines that catch every exception in a loop. They are kept, because collecting them would run them inside another node.
_unstoppable: list[object] = []


class _Loop(asyncio.BaseEventLoop):
    """The event loop of one node between two crashes. It runs only during a step, and does no I/O."""

    _ready: collections.deque[asyncio.Handle]

    def __init__(self, now: float, numbers: random.Random) -> None:
        super().__init__()
        self.now = now
        self.random = numbers
        self.ids = itertools.count()
        self.timers: list[tuple[float, int, asyncio.TimerHandle]] = []
        self.tasks: dict[int, _Task] = {}
        # Each task that has raised, and the future that its collector was awaiting then.
        self.raised: list[tuple[_Task, asyncio.Future[Any] | None]] = []
        self.failure: BaseException | None = None
        self.is_judged = True
        self.pauses = 0
        self.pause_to_hold: int | None = None
        self.holds: list[asyncio.Future[None]] = []
        self.executors: dict[object, asyncio.Lock] = collections.defaultdict(asyncio.Lock)

    @contextlib.contextmanager
    def running(self) -> Iterator[None]:
        asyncio._set_running_loop(self)
        try:
            yield
        finally:
            asyncio._set_running_loop(None)

    def settle(self) -> None:
        """Runs until the loop is idle. Raises the first exception that the code has not handled."""
        ready = self._ready
        for _ in range(_MAX_TURNS):
            self.now += _TURN_SECONDS
            while self.timers and self.timers[0][0] <= self.now:
                ready.append(heapq.heappop(self.timers)[2])
            if not ready:
                break
            for _ in range(len(ready)):
                handle = ready.popleft()
                if not handle.cancelled():
                    handle._run()
        else:
            self.failure = self.failure or RuntimeError("the node never becomes idle. If it polls with sleep(0), use a longer delay")
        raised, self.raised = self.raised, []
        for task, collection in raised:
            if collection and not collection.done():
                self.raised.append((task, collection))
            else:
                self.failure = self.failure or task.unhandled()
        if self.failure and self.is_judged:
            raise self.failure if isinstance(self.failure, Exception) else RuntimeError(f"a callback raised {self.failure!r}")

    def next_timer(self) -> float:
        while self.timers and self.timers[0][2].cancelled():
            heapq.heappop(self.timers)
        return self.timers[0][0] if self.timers else math.inf

    def fire_timers(self) -> Iterator[None]:
        """Yields after each timer, up to the limit of a Tick."""
        end = self.now + _TICK_SECONDS
        for count in range(10 * _TICK_TIMERS):
            due = self.next_timer()
            if due == math.inf or (count >= _TICK_TIMERS and (due > end or self.held())):
                return
            self.now = max(self.now, due)
            self.settle()
            yield

    def advance(self, seconds: float) -> None:
        end = self.now + seconds
        while (due := self.next_timer()) <= end:
            self.now = max(self.now, due)
            self.settle()
        self.now = max(self.now, end)

    def finish(self, name: str, function: Callable[[], object]) -> Any:
        """Calls a function that may sleep, but must return without the help of other nodes."""
        task = self.create_task(_call(function))
        self.settle()
        if not task.done() and not any(task.done() for _ in self.fire_timers()):
            raise RuntimeError(f"{name} does not return. Start a main loop with asyncio.create_task, and do not await it")
        return None if task.cancelled() else task.result()

    def observe(self, reading: Any) -> Any:
        """Awaits the result of `read`, whose pauses are neither counted nor held."""
        saved = self.pauses, self.pause_to_hold
        self.pause_to_hold = None
        task = asyncio.ensure_future(reading)
        # The caller decides whether an exception is a failure.
        task.add_done_callback(lambda _: task.cancelled() or task.exception())
        self.settle()
        is_blocked = task.cancel()
        self.settle()
        self.pauses, self.pause_to_hold = saved
        if is_blocked:
            raise RuntimeError("read does not return. It must not wait for a timer, or for a lock that is held during a call")
        return task.result()

    async def pause(self) -> None:
        self.pauses += 1
        if self.pauses == self.pause_to_hold:
            self.holds.append(self.create_future())
            await self.holds[-1]
        else:
            await asyncio.sleep(0)

    def held(self) -> list[asyncio.Future[None]]:
        return [hold for hold in self.holds if not hold.done()]

    def resume(self) -> None:
        for hold in self.held()[:1]:
            hold.set_result(None)

    def discard(self) -> None:
        """Ends the tasks now, because the garbage collector would run their `finally` blocks inside another node."""
        with self.running():
            for task in list(self.tasks.values()):
                coroutine: Any = task.get_coro()
                # Each `await` in a `finally` block needs another attempt.
                for _ in range(10):
                    with contextlib.suppress(Exception, asyncio.CancelledError):
                        coroutine.close()
                        break
                else:
                    _unstoppable.append(coroutine)
        self.tasks.clear()
        self.timers.clear()
        self.close()

    def refuse(self, what: str) -> NoReturn:
        """Fails the step, even if the code catches the exception."""
        error = RuntimeError(f"the node uses {what}, which the Raft kit cannot control. Use asyncio tasks, and world.send or world.call")
        self.failure = self.failure or error
        raise error

    def require_running(self) -> None:
        if not self.is_running():
            self.refuse("a thread, or an object that it shares with another node")

    def on_done(self, task: _Task) -> None:
        del self.tasks[task.number]
        if task._log_traceback:
            self.raised.append((task, getattr(task.collector, "_fut_waiter", None)))

    # The methods below replace asyncio's own.

    def time(self) -> float:
        return self.now

    def is_running(self) -> bool:
        return asyncio._get_running_loop() is self

    def call_at(self, when: float, callback: Any, *args: Any, context: Any = None) -> asyncio.TimerHandle:  # type: ignore[override]
        timer = asyncio.TimerHandle(when, callback, args, self, context)
        heapq.heappush(self.timers, (when, next(self.ids), timer))
        return timer

    def create_task(self, coro: Any, **options: Any) -> asyncio.Task[Any]:
        task = _Task(coro, self, **options)
        self.tasks[task.number] = task
        task.add_done_callback(self.on_done)
        return task

    def run_in_executor(self, executor: Any, func: Any, *args: Any) -> asyncio.Future[Any]:  # type: ignore[override]
        """Pauses, and then runs the job without a thread."""

        async def run() -> Any:
            # The code's own executor may have a single worker, so its jobs stay in order.
            async with self.executors[executor] if executor else contextlib.nullcontext():
                await self.pause()
                return func(*args)

        return self.create_task(run())

    def call_exception_handler(self, context: dict[str, Any]) -> None:
        # Reports without a handle come from the garbage collector, at no particular step.
        if "handle" in context:
            self.failure = self.failure or context.get("exception")

    def _ignore(self, *args: Any, **options: Any) -> Any:
        pass

    def _refuse_io(self, *args: Any, **options: Any) -> Any:
        self.refuse("a real socket, pipe or process")

    _write_to_self = require_running
    add_signal_handler = remove_signal_handler = _ignore  # type: ignore[assignment]
    create_connection = create_server = create_datagram_endpoint = create_unix_connection = create_unix_server = _refuse_io
    sock_connect = sock_accept = sock_recv = sock_recv_into = sock_sendall = getaddrinfo = _refuse_io
    add_reader = add_writer = _refuse_io  # type: ignore[assignment]
    connect_read_pipe = connect_write_pipe = subprocess_exec = subprocess_shell = _refuse_io


class _PerNode:
    """Calls `virtual` with the loop inside a node, and `real` elsewhere. Like a built-in function, it never binds as a method."""

    def __init__(self, real: Callable[..., Any], virtual: Callable[..., Any]) -> None:
        functools.update_wrapper(self, real)
        self.real = real
        self.virtual = virtual

    def __call__(self, *args: Any, **options: Any) -> Any:
        loop = asyncio._get_running_loop()
        return self.virtual(loop, *args, **options) if type(loop) is _Loop else self.real(*args, **options)


def _virtualize() -> None:
    """Replaces the functions of the standard library that would keep a schedule from repeating."""

    def replace(owner: object, name: str, virtual: Callable[..., Any]) -> None:
        function = _PerNode(getattr(owner, name), virtual)
        setattr(owner, name, functools.partialmethod(function) if isinstance(owner, type) else function)

    for name, start in ("monotonic", 0), ("perf_counter", 0), ("time", _EPOCH):
        replace(time, name, lambda loop, start=start: start + loop.now)
        replace(time, f"{name}_ns", lambda loop, start=start: start * 10**9 + round(loop.now * 1e9))
    replace(time, "sleep", lambda loop, seconds: setattr(loop, "now", loop.now + seconds))

    seed, as_completed = random.Random.seed, asyncio.as_completed
    random.seed(0)
    for name in filter(str.islower, random.__all__):
        replace(random, name, lambda loop, *args, name=name, **options: getattr(loop.random, name)(*args, **options))
    replace(random.Random, "seed", lambda loop, self, a=None, version=2: seed(self, loop.random.random() if a is None else a, version))
    replace(uuid, "uuid4", lambda loop: uuid.UUID(int=loop.random.getrandbits(128), version=4))
    # The original starts coroutines in the order of their addresses.
    replace(asyncio, "as_completed", lambda _, fs, **options: as_completed([*map(asyncio.ensure_future, dict.fromkeys(fs))], **options))
    replace(threading.Thread, "start", lambda loop, _: loop.refuse("a thread"))

    def audit(event: str, _: object) -> None:
        if event in {"socket.connect", "socket.bind", "socket.sendto", "subprocess.Popen", "os.fork"}:
            if isinstance(loop := asyncio._get_running_loop(), _Loop):
                loop._refuse_io()

    sys.addaudithook(audit)


def _relaunch() -> NoReturn:
    """Starts the script again, because the hash seed and the clock must be in place before its first import."""
    main = sys.modules["__main__"]
    if not hasattr(main, "__file__"):
        sys.exit("RaftAdapter.serve must be called from a script or a module")
    module = main.__spec__.name if main.__spec__ else None
    code = f"import sys; sys.path[:] = {list(map(str, sys.path))!r}; from {__name__} import _main; _main({module!r}, {main.__file__!r})"
    flags = subprocess._args_from_interpreter_flags()  # type: ignore[attr-defined]
    command = [sys.executable, *flags, "-c", code, *sys.argv[1:]]
    if not os.environ.get("PYTHONHASHSEED", "").isdigit():
        os.environ["PYTHONHASHSEED"] = "0"
    if os.name == "nt":
        sys.exit(subprocess.call(command))
    os.execv(sys.executable, command)


def _main(module: str | None, file: str) -> None:
    _virtualize()
    if module:
        runpy.run_module(module, run_name="__main__", alter_sys=True)
    else:
        runpy.run_path(file, run_name="__main__")
