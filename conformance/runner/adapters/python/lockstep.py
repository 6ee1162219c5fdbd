"""Connects Python code to Lockstep, which compares the code with a TLA+ specification.

`Adapter.serve` answers the requests of `lockstep conform`, and `Adapter.replay` runs an exported paths file in a test.
"""

from __future__ import annotations

import dataclasses
import enum
import functools
import hashlib
import json
import marshal
import os
import pickle
import reprlib
import sys
import threading
import traceback
import types
import warnings
from collections.abc import Callable, Collection, Iterable, Mapping, Set
from pathlib import Path
from typing import TYPE_CHECKING, Any, Generic, NoReturn, TypeVar

if TYPE_CHECKING:
    import asyncio

VERSION = 1
_RAFT_KIT_CONSTANTS: dict[str, Any] = {"peers": []}

System = TypeVar("System")
Action = dict[str, Any]
Constants = dict[str, Any]


class World:
    """Records what an action reports. A system may keep the object that `create` receives."""

    def __init__(self) -> None:
        self.node: str = ""
        """The name of this node, if the binding has a network."""
        # None for actions that only lead to a state, because encoding their reports is wasted work.
        self._report: dict[str, Any] | None = None

    def took(self, *steps: object) -> None:
        """Reports steps of the specification that the action took. Without arguments, reports that it took none."""
        self._add("steps", steps)

    def owes(self, *steps: object) -> None:
        """Reports steps of the specification that must be disabled, or change nothing, after the action."""
        self._add("owed", steps)

    def send(self, to: str, message: object = None, payload: object = None) -> None:
        """Reports a message to another node. The specification sees the message, and only the receiving code sees the payload."""
        envelope = {"to": to, "message": message, "payload": payload}
        self._add("sent", [{name: value for name, value in envelope.items() if value is not None}])

    def _add(self, field: str, values: Iterable[object]) -> None:
        if self._report is not None:
            self._report.setdefault(field, []).extend(_snapshot(values))

    def __deepcopy__(self, memo: object) -> World:
        # A copied system must report to the same world as the original.
        return self


@dataclasses.dataclass(frozen=True)
class Adapter(Generic[System]):
    """A system that Lockstep can create, drive and read."""

    create: Callable[[Constants, World], System]
    """Returns a new system in its initial state."""
    act: Callable[[System, Action, World], object]
    """Performs one action, and may be async. To refuse the action, change nothing. An exception is reported as a bug."""
    read: Callable[[System], object]
    """Returns the specification's variables, as a dict or a dataclass."""
    key: Callable[[System], str] | None = None
    """Identifies the whole state, including the parts that `read` leaves out. See `deep_key`."""
    copy: Callable[[System], System] | None = None
    """Returns an independent copy, which saves replaying a path for every action."""
    actions: Callable[[System, Constants], Iterable[object]] | None = None
    """Lists the actions to try, in place of the specification's actions."""

    def serve(self) -> None:
        """Answers requests on stdin until stdin ends. Redirects stdout to stderr."""
        replies = os.fdopen(os.dup(1), "wb")
        os.dup2(2, 1)
        sys.stdout = sys.stderr

        def reply(fields: str) -> None:
            # The first newline ends any line that was left unfinished before the redirection.
            replies.write(f'\n{{"lockstep":{VERSION}{fields}}}\n'.encode())
            replies.flush()

        requests = map(json.loads, sys.stdin.buffer)
        hello = next(requests, None)
        if hello is None:
            return
        if hello.get("lockstep") != VERSION:
            reply(f',"error":"this library supports version {VERSION}, not version {hello.get("lockstep")}"')
            return
        reply(',"keeps":true,"keepsNodes":true')
        new_world = _PicklingWorld if hello["constants"] == _RAFT_KIT_CONSTANTS else World
        session = _Session(self, hello["constants"])
        nodes: dict[str, _Node[System]] = {}
        for request in requests:
            if "create" in request:
                nodes[request["node"]] = _Node(self, request["create"])
                nodes[request["node"]].world = new_world()
            target = nodes[request["node"]] if "create" in request or "step" in request else session
            fields = target.answer(request)
            reply(f'{fields},"pending":"{target.pending}"' if target.pending else fields)

    def replay(self, file: str | os.PathLike[str]) -> None:
        """Runs every path in a file from `lockstep conform --export`. Raises AssertionError at the first difference."""
        __tracebackhide__ = True  # pytest then shows the test, and not this method
        first, *lines = Path(file).read_bytes().strip().split(b"\n")
        header = _parse(first)
        if header.get("lockstep") != VERSION:
            raise AssertionError(f"{file}: not a paths file of version {VERSION}")
        if header.get("paths") != len(lines):
            raise AssertionError(f"{file}: expected {header.get('paths')} paths, found {len(lines)}")
        if not lines:
            raise AssertionError(f"{file}: the file contains no paths")
        for number, line in enumerate(lines, 1):
            path = _parse(line)
            failure = _Session(self, path["constants"]).replay(path) if _is_path(path) else "is malformed"
            if failure:
                raise AssertionError(f"{file}:{number + 1}: path {number} {failure}")


class _Session(Generic[System]):
    """Runs systems with one set of constants. Each system gets its own copies of constants and actions, because it may change them."""

    waits = True

    def __init__(self, adapter: Adapter[System], constants: Constants) -> None:
        self.adapter = adapter
        self.constants = marshal.dumps(constants)
        self.world = World()
        self.threads = set(threading.enumerate())
        self.pending = ""
        """Names work that outlived an action."""

    def reach(self, path: Iterable[bytes], report: dict[str, Any] | None = None) -> System:
        self.world._report = report
        system = self.adapter.create(marshal.loads(self.constants), self.world)
        self.settle()
        for action in path:
            self.act(system, marshal.loads(action))
        return system

    def act(self, system: System, action: Action) -> None:
        result: Any = self.adapter.act(system, action, self.world)
        if result is not None and hasattr(result, "__await__"):
            _event_loop().run_until_complete(result)
        self.settle()

    def settle(self) -> None:
        """Lets the work finish that the code started without waiting for it."""
        if threading.active_count() > 1:
            for thread in set(threading.enumerate()) - self.threads:
                # After a thread that does not end, waiting in every replay would take too long.
                if _Session.waits and not isinstance(thread, threading.Timer):
                    thread.join(0.1)
                    _Session.waits = not thread.is_alive()
                self.pending = "a thread"
        if "asyncio" in sys.modules and not _drain(_event_loop()):
            self.pending = "an asyncio task or timer"

    def record(self, system: System, action: Action) -> dict[str, Any]:
        report = self.world._report = {}
        self.act(system, action)
        return report

    def observe(self, system: System, seen: dict[str, Any]) -> str:
        adapter = self.adapter
        seen["variables"] = adapter.read(system)
        if adapter.key is not None:
            seen["key"] = adapter.key(system)
        if adapter.actions is not None:
            seen["actions"] = list(adapter.actions(system, marshal.loads(self.constants)))
        return _encode(seen)

    def answer(self, request: dict[str, Any]) -> str:
        self.world.node = request.get("node", "")
        path = [marshal.dumps(action) for action in request["path"]]
        try:
            origin = self.reach(path)
            state = self.observe(origin, {})
        except Exception as error:
            return f',"state":{_encode({"error": _describe(error)})},"next":[]'
        copy = self.adapter.copy
        results = []
        for action in request["next"]:
            try:
                system = self.reach(path) if copy is None else copy(origin)
                results.append(self.observe(system, self.record(system, action)))
            except Exception as error:
                results.append(_encode({"error": _describe(error)}))
        return f',"state":{state},"next":[{",".join(results)}]'

    def replay(self, path: dict[str, Any]) -> str:
        """Describes the first difference on the path. Returns "" if there is none."""
        self.world.node = path.get("node", "")
        expected = path["initial"]
        history = []
        try:
            system = self.reach([])
            problem = _difference(expected, _snapshot(self.adapter.read(system)))
            for number, step in enumerate(path["steps"], 1):
                if problem:
                    break
                history.append(f"\n  {number}. {_encode(step['action'])}")
                sent = self.record(system, step["action"]).get("sent", [])
                expected.update(step.get("changes", {}))
                problem = _check(step, expected, _snapshot(self.adapter.read(system)), sent)
        except Exception as error:
            problem = _describe(error)
        place = f"step {len(history)}" if history else "the initial state"
        return problem and f"({path.get('model', '')}) fails at {place}{''.join(history)}\n{problem}"


class _PicklingWorld(World):
    """Sends messages as pickles, because JSON would change bytes, tuples, integer keys and classes."""

    # The first failure of the transport or the disk. It is recorded, because the node may catch the exception.
    _failure: str | None = None

    def send(self, to: str, message: object = None, payload: object = None) -> None:
        try:
            super().send(to, repr(message), pickle.dumps({"message": message, "payload": payload}).hex())
        except Exception as error:
            self._fail(f"pickle and send the message {reprlib.repr(message)} to {to!r}", error)

    def _unpickle(self, what: str, data: bytes) -> Any:
        try:
            return pickle.loads(data)
        except Exception as error:
            self._fail(f"unpickle {what}", error)

    def _fail(self, action: str, error: Exception) -> NoReturn:
        self._failure = self._failure or f"cannot {action}: {_describe(error)}"
        raise error


class _Node(_Session[System]):
    """Keeps a system between requests: a node of the Raft kit, or a system that follows a trace."""

    def answer(self, request: dict[str, Any]) -> str:
        report: dict[str, Any] = {}
        try:
            if "create" in request:
                self.world.node = request["node"]
                self.system = self.reach([], report)
            else:
                step = request["step"]
                if isinstance(self.world, _PicklingWorld) and "payload" in step:
                    step.update(self.world._unpickle(f"the message {step['message']:.200}", bytes.fromhex(step["payload"])))
                report = self.record(self.system, step)
            kept = self.observe(self.system, report)
        except Exception as error:
            kept = _encode({"error": _describe(error)})
        if isinstance(self.world, _PicklingWorld) and self.world._failure:
            kept = _encode({"bindingError": self.world._failure})
        return f',"kept":{kept}'


def _parse(line: bytes) -> dict[str, Any]:
    try:
        value = json.loads(line)
    except ValueError:
        return {}
    return value if isinstance(value, dict) else {}


def _is_path(path: dict[str, Any]) -> bool:
    steps = path.get("steps")
    valid_steps = isinstance(steps, list) and all(isinstance(step, dict) and "action" in step for step in steps)
    return valid_steps and "constants" in path and isinstance(path.get("initial"), dict)


def _check(step: dict[str, Any], expected: dict[str, Any], found: dict[str, Any], sent: list[dict[str, Any]]) -> str:
    problem = _difference(expected, found)
    messages = [envelope["message"] for envelope in sent if "message" in envelope]
    if not problem and step.get("sent") is not None and not _matches_sent(step["sent"], messages):
        problem = f"sent messages: expected {_encode(step['sent'])}, found {_encode(messages)}"
    if not step.get("wrong"):
        return problem
    if not problem and "changes" in step:
        return f"the result is still one that the specification forbids: {_encode(found)}"
    return ""


def _difference(expected: dict[str, Any], found: dict[str, Any]) -> str:
    """Describes the variables that differ, one per line."""

    def show(variables: dict[str, Any], name: str) -> str:
        return _encode(variables[name]) if name in variables else "nothing"

    return "\n".join(
        f"variable {name}: expected {show(expected, name)}, found {show(found, name)}"
        for name in sorted(expected.keys() | found.keys())
        if not (name in expected and name in found and _matches(expected[name], found[name]))
    )


def _matches(pattern: Any, value: Any) -> bool:
    if pattern in (None, [], {}, {"#set": []}):
        return value in (None, [], {})
    if isinstance(pattern, list):
        return isinstance(value, list) and len(pattern) == len(value) and all(map(_matches, pattern, value))
    if not isinstance(pattern, dict):
        # In Python, True == 1.
        return pattern == value and isinstance(pattern, bool) == isinstance(value, bool)
    if "#oneOf" in pattern:
        return any(_matches(option, value) for option in pattern["#oneOf"])
    if "#set" in pattern:
        return isinstance(value, list) and len(pattern["#set"]) == len(value) and _same_elements(pattern["#set"], value)
    return isinstance(value, dict) and pattern.keys() == value.keys() and all(_matches(pattern[name], value[name]) for name in value)


def _matches_sent(pattern: Any, messages: list[Any]) -> bool:
    """Allows a message to be sent twice, because the specification only keeps the set of all messages."""
    if isinstance(pattern, dict) and "#set" in pattern:
        return _same_elements(pattern["#set"], messages)
    return _matches(pattern, messages)


def _same_elements(members: list[Any], items: list[Any]) -> bool:
    """Ignores order and duplicates."""
    has_all = all(any(_matches(member, item) for item in items) for member in members)
    return has_all and all(any(_matches(member, item) for member in members) for item in items)


def _to_json(value: object) -> object:
    """Converts the common types that the json module rejects."""
    if isinstance(value, enum.Enum):
        return value.value
    if dataclasses.is_dataclass(value):
        return {field.name: getattr(value, field.name) for field in dataclasses.fields(value)}
    if isinstance(value, Set):
        # The order of a set varies between processes.
        return sorted(value, key=_encode)
    if isinstance(value, Mapping):
        return dict(value)
    if isinstance(value, Collection):
        return list(value)
    raise TypeError(f"cannot encode a {type(value).__name__} as JSON")


_encode: Callable[[object], str] = json.JSONEncoder(separators=(",", ":"), allow_nan=False, default=_to_json).encode


def _snapshot(value: object) -> Any:
    return json.loads(_encode(value))


def _describe(error: Exception) -> str:
    """The exception and the user's calls that led to it, innermost first."""
    text = f"{type(error).__name__}: {error}"
    standard_library = Path(os.__file__).parent
    for frame, line in reversed(list(traceback.walk_tb(error.__traceback__))[-20:]):
        file = Path(frame.f_code.co_filename)
        if frame.f_globals is not globals() and standard_library not in file.parents[:2]:
            shown = file.relative_to(Path.cwd()) if file.is_relative_to(Path.cwd()) else file
            text += f"\n  at {shown}:{line} ({frame.f_code.co_name})"
    return text


@functools.cache
def _event_loop() -> asyncio.AbstractEventLoop:
    import asyncio  # slow to load, and few adapters need it

    # Synchronous code schedules its tasks on the thread's current loop.
    with warnings.catch_warnings():
        warnings.simplefilter("ignore", DeprecationWarning)
        try:
            return asyncio.get_event_loop()
        except RuntimeError:
            asyncio.set_event_loop(asyncio.new_event_loop())
            return asyncio.get_event_loop()


def _drain(loop: Any) -> bool:
    """Runs the callbacks that are ready. Returns whether the loop is then idle, which only its private fields can tell."""
    if loop.is_running() or not hasattr(loop, "_ready"):
        return False
    for _ in range(1000 if _Session.waits else 1):
        if not loop._ready:
            # The loop always watches one socket of its own.
            has_io = hasattr(loop._selector, "get_map") and len(loop._selector.get_map()) > 1
            return not has_io and all(timer.cancelled() for timer in loop._scheduled)
        loop.stop()
        loop.run_forever()
    _Session.waits = False
    return False


def deep_key(*skip: str) -> Callable[[object], str]:
    """Returns a function for `Adapter.key` that hashes everything that pickle would save of a system.

    The hash depends on which objects are shared. It does not depend on addresses, the order of sets, or global and class variables.
    `skip` names attributes to leave out. Skip only attributes that cannot affect later behaviour. Closures, generators, locks and
    files cannot be read, so the function raises TypeError unless they are skipped.
    """

    def key(system: object) -> str:
        return hashlib.blake2b(repr(_structure(system, skip, {})).encode(), digest_size=16).hexdigest()

    return key


_ATOMS = frozenset({type(None), bool, int, float, complex, str, bytes})


def _structure(value: Any, skip: tuple[str, ...], visited: dict[int, tuple[int, object]]) -> object:
    """Converts a value to nested lists. `visited` numbers the mutable objects, and keeps them alive so that no id is reused."""
    kind = type(value)
    if kind in _ATOMS:
        return value
    if kind is tuple:
        return tuple([_structure(item, skip, visited) for item in value])
    if kind is World:
        return ["world"]
    if id(value) in visited:
        return ["same as", visited[id(value)][0]]
    visited[id(value)] = (len(visited), value)
    if kind is list:
        parts = value
    elif kind is dict:
        parts = value.items()
    elif kind is set or kind is frozenset:
        parts = sorted(value, key=lambda item: repr(_structure(item, skip, dict(visited))))
    elif isinstance(value, type):
        parts = [value.__module__, value.__qualname__]
    elif kind is types.FunctionType:
        if value.__closure__:
            raise TypeError(f"the key cannot read the closure {value.__qualname__}: skip it, and add any state in it to the key")
        parts = [value.__module__, value.__qualname__, value.__code__.co_firstlineno, value.__defaults__]
    else:
        parts = _reduced(value, skip)
    return [kind.__name__, *[part if type(part) in _ATOMS else _structure(part, skip, visited) for part in parts]]


def _reduced(value: object, skip: tuple[str, ...]) -> list[object]:
    """The parts from which pickle would rebuild an object, without the skipped attributes."""
    try:
        reduced = value.__reduce_ex__(4)
    except TypeError:
        raise TypeError(f"the key cannot read a {type(value).__name__}: skip it, and add any state in it to the key") from None
    if isinstance(reduced, str):
        return [reduced]
    constructor, arguments, state, items, entries = (*reduced, None, None, None)[:5]
    # The state of an object with __slots__ is a pair of dicts.
    groups = state if type(state) is tuple else (state,)
    kept = [{name: v for name, v in group.items() if name not in skip} if type(group) is dict else group for group in groups]
    return [getattr(constructor, "__qualname__", None), arguments, *kept, *(items or ()), *(entries or ())]
