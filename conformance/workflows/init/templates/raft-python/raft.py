"""A plain Raft, after Figure 2 of the paper. It knows nothing of Lockstep."""

import asyncio
import random
from collections.abc import Callable
from dataclasses import dataclass, field

HEARTBEAT_SECONDS = 0.05
ELECTION_SECONDS = (0.15, 0.3)


@dataclass(frozen=True)
class Entry:
    term: int
    command: str


@dataclass
class Disk:
    """The state that survives a restart."""

    term: int = 0
    voted_for: str | None = None
    log: list[Entry] = field(default_factory=list)


@dataclass
class RequestVote:
    term: int
    last_index: int
    last_term: int


@dataclass
class Vote:
    term: int
    granted: bool


@dataclass
class Append:
    term: int
    prev_index: int
    prev_term: int
    entries: list[Entry]
    commit_index: int


@dataclass
class Appended:
    term: int
    success: bool
    index: int


Message = RequestVote | Vote | Append | Appended


class Raft:
    def __init__(self, name: str, peers: list[str], send: Callable[[str, Message], None], disk: Disk) -> None:
        self.name = name
        self.peers = peers
        self.send = send
        self.disk = disk
        self.role = "follower"
        self.commit_index = 0
        self.applied: list[str] = []
        self.votes: set[str] = set()
        self.next_index: dict[str, int] = {}
        self.match_index: dict[str, int] = {}
        self.timer: asyncio.TimerHandle | None = None
        self.reset_timer()

    def reset_timer(self) -> None:
        if self.timer:
            self.timer.cancel()
        seconds = HEARTBEAT_SECONDS if self.role == "leader" else random.uniform(*ELECTION_SECONDS)
        self.timer = asyncio.get_running_loop().call_later(seconds, self.timeout)

    def follow(self) -> None:
        self.role = "follower"
        self.reset_timer()

    def timeout(self) -> None:
        """Sends a leader's heartbeats. On any other node, starts an election."""
        if self.role == "leader":
            self.heartbeat()
            return
        self.role = "candidate"
        self.disk.term += 1
        self.disk.voted_for = self.name
        self.votes.clear()
        self.reset_timer()
        last = len(self.disk.log)
        for peer in self.peers:
            self.send(peer, RequestVote(self.disk.term, last, self.term_at(last)))

    def submit(self, command: str) -> None:
        if self.role != "leader":
            raise RuntimeError("not the leader")
        self.disk.log.append(Entry(self.disk.term, command))
        self.heartbeat()

    def receive(self, sender: str, message: Message) -> None:
        if message.term > self.disk.term:
            self.disk.term = message.term
            self.disk.voted_for = None
            if self.role != "follower":
                self.follow()
        match message:
            case RequestVote():
                self.on_request_vote(sender, message)
            case Vote():
                self.on_vote(sender, message)
            case Append():
                self.on_append(sender, message)
            case Appended():
                self.on_appended(sender, message)

    def on_request_vote(self, sender: str, request: RequestVote) -> None:
        last = len(self.disk.log)
        is_up_to_date = (request.last_term, request.last_index) >= (self.term_at(last), last)
        granted = request.term == self.disk.term and is_up_to_date and self.disk.voted_for in (None, sender)
        if granted:
            self.disk.voted_for = sender
            self.reset_timer()
        self.send(sender, Vote(self.disk.term, granted))

    def on_vote(self, sender: str, vote: Vote) -> None:
        if self.role != "candidate" or vote.term != self.disk.term or not vote.granted:
            return
        self.votes.add(sender)
        if self.is_majority(1 + len(self.votes)):
            self.role = "leader"
            self.next_index = dict.fromkeys(self.peers, len(self.disk.log) + 1)
            self.match_index = dict.fromkeys(self.peers, 0)
            self.heartbeat()

    def heartbeat(self) -> None:
        self.reset_timer()
        for peer in self.peers:
            self.replicate(peer)

    def replicate(self, peer: str) -> None:
        prev = self.next_index[peer] - 1
        self.send(peer, Append(self.disk.term, prev, self.term_at(prev), self.disk.log[prev:], self.commit_index))

    def on_append(self, sender: str, request: Append) -> None:
        is_current = request.term == self.disk.term
        if is_current:
            self.follow()
        last = request.prev_index + len(request.entries)
        success = is_current and request.prev_index <= len(self.disk.log) and self.term_at(request.prev_index) == request.prev_term
        if success:
            for index, entry in enumerate(request.entries, request.prev_index + 1):
                # A delayed request must not delete newer entries, so only a conflict truncates the log.
                if self.term_at(index) != entry.term:
                    self.disk.log[index - 1 :] = [entry]
            self.commit(min(request.commit_index, last))
        self.send(sender, Appended(self.disk.term, success, last))

    def on_appended(self, sender: str, reply: Appended) -> None:
        if self.role != "leader" or reply.term != self.disk.term:
            return
        if not reply.success:
            self.next_index[sender] = max(1, self.next_index[sender] - 1)
            self.replicate(sender)
            return
        index = max(reply.index, self.match_index[sender])
        self.match_index[sender] = index
        self.next_index[sender] = index + 1
        copies = 1 + sum(match >= index for match in self.match_index.values())
        # Figure 8 shows why the entry must be of the leader's own term.
        if self.is_majority(copies) and self.term_at(index) == self.disk.term:
            self.commit(index)

    def commit(self, index: int) -> None:
        self.applied += [entry.command for entry in self.disk.log[self.commit_index : index]]
        self.commit_index = max(self.commit_index, index)

    def term_at(self, index: int) -> int:
        return self.disk.log[index - 1].term if 1 <= index <= len(self.disk.log) else 0

    def is_majority(self, count: int) -> bool:
        return 2 * count > len(self.peers) + 1
