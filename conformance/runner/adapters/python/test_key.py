import threading
from collections import deque
from collections.abc import Callable

import pytest
from lockstep import World, deep_key


class Plain:
    def __init__(self, first: object = None, second: object = None) -> None:
        self._first = first
        self.second = second


class Slotted:
    __slots__ = ("value",)

    def __init__(self, value: object) -> None:
        self.value = value


def twice(value: object) -> Plain:
    return Plain(value, value)


def cycle() -> Plain:
    value = Plain()
    value.second = value
    return value


SAMPLES: list[Callable[[], object]] = [
    Plain,
    cycle,
    lambda: Plain(1),
    lambda: Plain(True),
    lambda: Plain("1"),
    lambda: Plain(set(), set()),
    lambda: twice(set()),
    lambda: Plain([], []),
    lambda: twice([]),
    lambda: Plain(Plain(), Plain()),
    lambda: twice(Plain()),
    lambda: Plain({"a": 1, "b": 2}),
    lambda: Plain({"b": 2, "a": 1}),
    lambda: Plain({Plain(n) for n in range(9)}),
    lambda: Plain(deque([1, 2])),
    lambda: Plain(deque([2, 1])),
    lambda: Plain(twice),
    lambda: Plain(cycle),
    lambda: Slotted(1),
    lambda: Slotted(2),
]


def test_each_state_has_its_own_stable_key() -> None:
    key = deep_key()
    keys = [key(build()) for build in SAMPLES]
    assert len(set(keys)) == len(SAMPLES)
    assert [key(build()) for build in SAMPLES] == keys


def test_ignores_the_order_of_sets_and_the_world() -> None:
    key = deep_key()
    assert list({0, 8}) != list({8, 0})
    assert key({0, 8}) == key({8, 0})
    world = World()
    world.node = "a"
    assert key(Plain(world)) == key(Plain(World()))


@pytest.mark.parametrize("unreadable", [threading.Lock(), (n for n in [1]), (lambda n: lambda: n)(1)])
def test_unreadable_attributes_must_be_skipped(unreadable: object) -> None:
    for system in (Plain(unreadable), Slotted(unreadable)):
        with pytest.raises(TypeError, match="the key cannot read"):
            deep_key()(system)
        assert deep_key("_first", "value")(system)
    assert deep_key("_first")(Plain(unreadable, 1)) != deep_key("_first")(Plain(unreadable, 2))
