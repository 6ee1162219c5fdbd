/** Chooses a value with Paxos. The proposer runs both phases with two of the three acceptors. */
import { majorities, type PaxosInput, type PaxosState, protocol } from 'lockstep-consensus/paxos';

const acceptors = ['a', 'b', 'c'];
const config = {
  proposers: ['p'],
  acceptors,
  learners: ['l'],
  quorums: majorities(acceptors),
  ballots: [0],
  owner: { 0: 'p' }, // the proposer of each ballot
  values: ['x'],
  input: { p: ['x'] }, // the values that each proposer may propose
};
const states = new Map<string, PaxosState>();

/** Takes one action, and returns the messages that it sends. */
function act(name: string, input: PaxosInput) {
  const after = protocol.step(config, name, states.get(name) ?? protocol.init(config, name), input);
  if (after === undefined) throw new Error(`${input.type} is not enabled at ${name}`);
  states.set(name, after.state);
  return after.send;
}

const quorum = ['a', 'b'];
const promises = act('p', { type: 'Phase1a', b: 0 })
  .filter((m) => m.type === '1a')
  .flatMap((m) => quorum.flatMap((name) => act(name, { type: 'Phase1b', m })));
for (const m of promises) if (m.type === '1b') act('p', { type: 'ReceivePromise', m });

const votes = act('p', { type: 'Phase2a', v: 'x' })
  .filter((m) => m.type === '2a')
  .flatMap((m) => quorum.flatMap((name) => act(name, { type: 'Phase2b', m })));
act('l', { type: 'Learn', heard: votes, b: 0, v: 'x' });
console.log(states.get('l')); // => { role: 'learner', learned: 'x' }
