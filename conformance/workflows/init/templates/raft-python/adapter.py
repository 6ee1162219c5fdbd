"""Connects one node to Lockstep's Raft kit."""

from lockstep import Action, Adapter, Constants, World

from raft import Disk, Raft


class Node:
    def __init__(self, constants: Constants, world: World) -> None:
        self.raft = Raft(world.node, constants["peers"], world.send, Disk())

    def act(self, action: Action, world: World) -> None:
        match action["type"]:
            case "Deliver":
                self.raft.receive(action["from"], action["message"])
            case "Tick":
                self.raft.timeout()
            case "Submit":
                self.raft.submit(action["command"])
            case "Restart":
                self.raft = Raft(world.node, self.raft.peers, world.send, self.raft.disk)

    def read(self) -> object:
        raft = self.raft
        log = [{"term": entry.term, "command": entry.command} for entry in raft.disk.log]
        return {"term": raft.disk.term, "role": raft.role, "log": log, "commitIndex": raft.commit_index, "applied": raft.applied}


if __name__ == "__main__":
    Adapter(create=Node, act=Node.act, read=Node.read).serve()
