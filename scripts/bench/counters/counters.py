"""Implements Counters.tla. The argument "copy" adds a copy function."""

import sys
from dataclasses import dataclass

from lockstep import Action, Adapter, World, deep_key


@dataclass
class Counters:
    counts: list[int]
    limit: int


def act(counters: Counters, action: Action, world: World) -> None:
    index = action["i"] - 1
    if counters.counts[index] < counters.limit:
        counters.counts[index] += 1


def copy(counters: Counters) -> Counters:
    return Counters(list(counters.counts), counters.limit)


Adapter(
    create=lambda constants, world: Counters([0] * constants["N"], constants["Limit"]),
    act=act,
    read=lambda counters: {"counts": counters.counts},
    key=deep_key(),
    copy=copy if "copy" in sys.argv else None,
).serve()
