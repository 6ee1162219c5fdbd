/**
 * A property-based test of Paxos, in which each random number selects one of the possible next
 * states. It passes with majorities, and fails with quorums that do not overlap.
 */
import * as fc from 'fast-check';
import { chosen, majorities, type PaxosModelConfig, paxos } from 'lockstep-consensus/paxos';
import { initial, systemModel } from 'lockstep-consensus/system';

const acceptors = ['a', 'b', 'c'];

function agreement(quorums: PaxosModelConfig['quorums']) {
  const config: PaxosModelConfig = {
    proposers: ['p', 'q'],
    acceptors,
    learners: [],
    quorums,
    ballots: [0, 1],
    owner: { 0: 'p', 1: 'q' },
    values: ['x', 'y'],
    input: { p: ['x'], q: ['y'] },
  };
  const model = systemModel(paxos, config);

  return fc.property(fc.array(fc.nat(), { maxLength: 30, size: 'max' }), (choices) => {
    let state = initial(paxos, config);
    for (const choice of choices) {
      const successors = [...model.actions(state)]
        .flatMap((action) => model.next(state, action) ?? [])
        .filter((next) => next !== state);
      state = successors[choice % successors.length] ?? state;
    }
    return chosen(config, state).length <= 1;
  });
}

const options = { seed: 1, endOnFailure: true }; // do not shrink a counterexample
await fc.assert(agreement(majorities(acceptors)), options);
try {
  await fc.assert(agreement([['a'], ['b'], ['c']]), options);
} catch {
  console.log('two values were chosen'); // => two values were chosen
}
