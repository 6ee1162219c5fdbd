"""Connects PySyncObj to the Raft kit. The argument `compact` turns log compaction on."""
# PySyncObj has no types.
# mypy: disable-error-code="import-not-found, import-untyped"

import pickle
import random
import sys
from typing import Any

from lockstep import Action, Adapter, Constants, World
from pysyncobj import SyncObj, SyncObjConf, syncobj
from pysyncobj.batteries import ReplList
from pysyncobj.journal import MemoryJournal
from pysyncobj.node import Node
from pysyncobj.transport import Transport

ROLES = ["follower", "candidate", "leader"]
CONF = SyncObjConf(autoTick=False, logCompactionMinEntries=3 if "compact" in sys.argv else 5000)


class Member:
    def __init__(self, constants: Constants, world: World) -> None:
        self.peers = [Node(name) for name in constants["peers"]]
        self.now = 0.0
        # The sending time of the last message to each peer in this step, and of the last message from each peer.
        self.sent: dict[str, float] = {}
        self.received: dict[str, float] = {}
        # It outlives a restart, in place of `journalFile`.
        self.journal = MemoryJournal()
        self.enter()
        self.start(world, None)

    def enter(self) -> None:
        """Points the library's globals at this node."""
        syncobj.monotonicTime = lambda: self.now
        syncobj.createJournal = lambda file: self.journal
        random.seed(0)

    def start(self, world: World, dump: bytes | None) -> None:
        self.transport = Transport(None, None, None)
        self.transport.send = lambda node, message: self.send(node.id, message, world)
        self.commands = ReplList()
        self.raft = SyncObj(Node(world.node), self.peers, CONF, [self.commands], Node, self.transport)
        for peer in self.peers:
            self.transport._onNodeConnected(peer)
        if dump is not None:
            # The first tick does the same with `fullDumpFile`.
            self.private("serializer").setTransmissionData((dump, True, True))
            self.private("loadDumpFile")(clearJournal=False)

    def send(self, to: str, message: object, world: World) -> None:
        # While a leader writes a snapshot, it sends in a loop until time has passed.
        self.now += 0.005
        world.send(to, message, (self.sent.get(to), self.now))
        self.sent[to] = self.now

    def private(self, name: str) -> Any:
        return getattr(self.raft, f"_SyncObj__{name}")

    def act(self, action: Action, world: World) -> None:
        self.enter()
        self.sent.clear()
        match action["type"]:
            case "Deliver":
                # TCP cannot reconnect within a step, so a loss also loses that step's later messages.
                previous, time = action["payload"]
                if previous in (None, self.received.get(action["from"])):
                    self.received[action["from"]] = time
                    self.transport._onMessageReceived(Node(action["from"]), action["message"])
            case "Tick":
                self.now += 0.01 + (CONF.appendEntriesPeriod if self.raft._isLeader() else CONF.raftMaxTimeout)
            case "Submit":
                self.commands.append(action["command"])
            case "Restart":
                self.start(world, self.private("serializer")._Serializer__inMemorySerializedData)
        self.raft.doTick()

    def read(self) -> object:
        # An entry is a byte for its kind. Unless it is a no-op, a pickle of a method's number and arguments follows.
        log = [{"term": term, "command": pickle.loads(data[1:])[1][0] if data[1:] else None} for data, _, term in self.journal[:]]
        return {
            "term": self.raft.raftCurrentTerm,
            "role": ROLES[self.private("raftState")],
            "snapshotIndex": self.journal[0][1] - 1,
            "log": log,
            "commitIndex": self.raft.raftCommitIndex,
            "applied": self.commands.rawData(),
        }


if __name__ == "__main__":
    Adapter(create=Member, act=Member.act, read=Member.read).serve()
