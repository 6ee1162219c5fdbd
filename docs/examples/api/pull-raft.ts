/** Elects a primary of pull-based Raft, and commits a value. Every message arrives at once. */
import type { PullRaftEvent, RunningMember } from 'lockstep-consensus/pull-raft';
import { runningProtocol, step } from 'lockstep-consensus/pull-raft';

const servers = ['a', 'b', 'c'];
const config = { servers, voters: servers };
const states = new Map<string, RunningMember>();
const stateOf = (name: string) => states.get(name) ?? runningProtocol.init(config, name);

function handle(name: string, event: PullRaftEvent): void {
  const { state, send } = step(config, name, stateOf(name), event);
  states.set(name, state);
  for (const m of send) if (m.to !== undefined) handle(m.to, { type: 'Receive', m });
}

handle('a', { type: 'ElectionTimeout' });
handle('a', { type: 'ClientRequest', v: 'x' });
handle('a', { type: 'HeartbeatTimeout' });
console.log(stateOf('c').log); // => [ { term: 1 }, { term: 1, value: 'x' } ]
console.log(stateOf('c').commitPoint); // => { term: 1, index: 2 }
