"""A correct Raft in the style of an asyncio service: calls, a lock, a polling loop and a disk. The tests plant bugs in its text."""

import asyncio
import contextlib
import random
from time import monotonic
from typing import Any

from lockstep_raft import RaftAdapter, RaftWorld


class Raft:
    def __init__(self, world: RaftWorld) -> None:
        self.world = world
        self.term, self.vote, self.log = world.disk.get("state", (0, None, []))
        self.role = "follower"
        self.commit = 0
        self.next: dict[str, int] = {}
        self.match: dict[str, int] = {}
        self.lock = asyncio.Lock()
        self.committed = asyncio.Event()
        self.postpone()
        self.poller = asyncio.create_task(self.poll())

    def postpone(self) -> None:
        self.deadline = monotonic() + (0.05 if self.role == "leader" else random.uniform(0.15, 0.3))

    async def poll(self) -> None:
        while True:
            await asyncio.sleep(0.01)
            async with self.lock:
                if monotonic() < self.deadline:
                    continue
                if self.role == "leader":
                    self.broadcast()
                    continue
                self.role, self.term, self.vote = "candidate", self.term + 1, self.world.node
                await self.save()
                self.postpone()
                asyncio.create_task(self.campaign(self.term, self.last()))

    async def save(self) -> None:
        self.world.disk.set("state", (self.term, self.vote, self.log))
        await self.world.disk.sync()

    def term_at(self, index: int) -> int:
        return int(self.log[index - 1]["term"]) if 0 < index <= len(self.log) else 0

    def last(self) -> tuple[int, int]:
        return self.term_at(len(self.log)), len(self.log)

    def is_majority(self, others: int) -> bool:
        return 2 * (others + 1) > len(self.world.peers) + 1

    async def see(self, term: int) -> None:
        if term > self.term:
            self.role, self.term, self.vote = "follower", term, None
            await self.save()

    async def campaign(self, term: int, last: tuple[int, int]) -> None:
        votes = 0
        for reply in asyncio.as_completed([self.world.call(peer, ("on_vote", term, last)) for peer in self.world.peers]):
            with contextlib.suppress(TimeoutError):
                their_term, granted = await reply
                async with self.lock:
                    await self.see(their_term)
                    if (self.role, self.term) != ("candidate", term):
                        return
                    votes += granted
                    if self.is_majority(votes):
                        self.role, self.match = "leader", {}
                        self.next = dict.fromkeys(self.world.peers, len(self.log))
                        return self.broadcast()

    def broadcast(self) -> None:
        self.postpone()
        for peer in self.world.peers:
            prev = self.next[peer]
            request = ("on_append", self.term, prev, self.term_at(prev), self.log[prev:], self.commit)
            asyncio.create_task(self.replicate(peer, request, self.term, len(self.log)))

    async def replicate(self, peer: str, request: object, term: int, end: int) -> None:
        with contextlib.suppress(asyncio.TimeoutError):
            their_term, success = await asyncio.wait_for(self.world.call(peer, request), 0.5)
            async with self.lock:
                await self.see(their_term)
                if (self.role, self.term) != ("leader", term):
                    return
                self.next[peer] = end if success else 0
                self.match[peer] = max(self.next[peer], self.match.get(peer, 0))
                if self.term_at(end) == term and self.is_majority(sum(match >= end for match in self.match.values())):
                    self.advance(end)

    def advance(self, index: int) -> None:
        self.commit = max(self.commit, index)
        self.committed.set()
        self.committed.clear()

    async def deliver(self, request: Any, sender: str) -> tuple[int, bool]:
        method, term, *arguments = request
        async with self.lock:  # one request at a time
            await self.see(term)
            return self.term, term == self.term and await getattr(self, method)(sender, *arguments)

    async def on_vote(self, sender: str, last: tuple[int, int]) -> bool:
        if self.vote not in (None, sender) or last < self.last():
            return False
        self.vote = sender
        await self.save()
        self.postpone()
        return True

    async def on_append(self, sender: str, prev: int, prev_term: int, entries: list[Any], commit: int) -> bool:
        self.role = "follower"
        self.postpone()
        if self.term_at(prev) != prev_term:
            return False
        if any(self.term_at(index) != entry["term"] for index, entry in enumerate(entries, prev + 1)):
            self.log[prev:] = entries
            await self.save()  # before the reply
        self.advance(min(commit, prev + len(entries)))
        return True

    async def submit(self, command: str | None) -> None:
        async with self.lock:
            if self.role != "leader":
                raise RuntimeError("not the leader")
            self.log.append({"term": self.term, "command": command})
            await self.save()
            term, index = self.last()
            self.broadcast()
        while self.commit < index:
            await self.committed.wait()
        if self.term_at(index) != term:
            raise RuntimeError("the entry was replaced")

    async def query(self) -> object:
        await self.submit(None)
        return next((entry["command"] for entry in reversed(self.log[: self.commit]) if entry["command"]), None)


RaftAdapter(
    create=Raft,
    restart=lambda _, world: Raft(world),
    deliver=Raft.deliver,
    submit=Raft.submit,
    acknowledges=True,
    query=Raft.query,
    read=lambda raft: {"term": raft.term, "role": raft.role, "log": raft.log, "commitIndex": raft.commit},
).serve()
