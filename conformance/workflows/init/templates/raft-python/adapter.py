"""Connects one node to Lockstep's Raft kit, which gives it an asyncio loop with a virtual clock."""

from lockstep_raft import RaftAdapter

from raft import Disk, Raft


def read(raft: Raft) -> object:
    log = [{"term": entry.term, "command": entry.command} for entry in raft.disk.log]
    return {"term": raft.disk.term, "role": raft.role, "log": log, "commitIndex": raft.commit_index, "applied": raft.applied}


if __name__ == "__main__":
    RaftAdapter(
        create=lambda world: Raft(world.node, world.peers, world.send, Disk()),
        restart=lambda old, world: Raft(world.node, world.peers, world.send, old.disk),
        deliver=lambda raft, message, sender: raft.receive(sender, message),
        submit=Raft.submit,
        read=read,
    ).serve()
