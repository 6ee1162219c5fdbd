import { raftBinding } from 'lockstep-consensus/raft-kit';
import { type Message, Raft } from './src/raft.ts';

export const binding = raftBinding<Raft, Message>({
  create: (world) => new Raft(world.node, world.peers, world.send),
  restart: (old, world) => new Raft(world.node, world.peers, world.send, old.disk),
  deliver: (node, message, from) => node.receive(from, message),
  submit: (node, command) => node.submit(command),
  read: ({ disk, role, commitIndex, applied }) => ({
    term: disk.term,
    role,
    log: disk.log,
    commitIndex,
    applied,
  }),
});
