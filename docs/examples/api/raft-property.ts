/**
 * A property-based test of Raft's `step`. It requires at most one leader in each term while the
 * network delays and reorders messages, and fails if a server forgets its vote.
 */
import * as fc from 'fast-check';
import { protocol, type RaftEvent, type RaftState, step } from 'lockstep-consensus/raft';

const servers = ['a', 'b', 'c'];
const config = { servers, initVoters: servers, preVote: false };

function electionSafety(save: (state: RaftState) => RaftState) {
  return fc.property(fc.array(fc.nat(), { maxLength: 40, size: 'max' }), (choices) => {
    const states = new Map<string, RaftState>();
    const leaders = new Map<number, string>();
    const pending = servers.map((name): [string, RaftEvent] => [name, { type: 'ElectionTimeout' }]);

    for (const choice of choices) {
      const [next] = pending.splice(choice % pending.length, 1);
      if (next === undefined) break;
      const [name, event] = next;
      const before = states.get(name) ?? protocol.init(config, name);
      const { state, send } = step(config, name, before, event);
      states.set(name, save(state));
      for (const m of send) if (m.to !== undefined) pending.push([m.to, { type: 'Receive', m }]);

      if (state.state !== 'Leader') continue;
      if ((leaders.get(state.currentTerm) ?? name) !== name) return false;
      leaders.set(state.currentTerm, name);
    }
    return true;
  });
}

const correct = electionSafety((state) => state);
const forgetful = electionSafety((state) => ({ ...state, votedFor: undefined }));
await fc.assert(correct, { seed: 1 });
try {
  await fc.assert(forgetful, { seed: 1 });
} catch {
  console.log('a term had two leaders'); // => a term had two leaders
}
