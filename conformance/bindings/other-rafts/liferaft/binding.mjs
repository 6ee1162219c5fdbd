import Raft from '@markwylde/liferaft';
import Log from '@markwylde/liferaft/log.js';
import { raftBinding } from 'lockstep-consensus/raft-kit';
import memdown from 'memdown';

// There is no `restart`, because liferaft stores neither its term nor its vote.
export const binding = raftBinding({
  protocol: 'liferaft',
  restarts: false,
  applied: false,
  create(world) {
    const raft = new Raft(world.node, { Log, adapter: memdown });
    for (const peer of world.peers) raft.join(peer, (packet) => world.send(peer, packet));
    return { raft, world };
  },
  deliver({ raft, world }, packet, from) {
    // A reply may be a promise. Like liferaft's own transports, this one does not reply to replies.
    raft.emit(
      'data',
      packet,
      async (reply) =>
        reply && !packet.isReply && world.send(from, { ...(await reply), isReply: true }),
    );
  },
  submit: ({ raft }, command) => raft.command(command),
  async read({ raft }) {
    const log = [];
    for (const { index, term, command } of await raft.log.getEntriesAfter(0))
      log[index - 1] = { term, command };
    return {
      term: raft.term,
      role: Raft.states[raft.state],
      log,
      commitIndex: raft.log.committedIndex,
    };
  },
});
