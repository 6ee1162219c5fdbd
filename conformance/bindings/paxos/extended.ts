/** Adds the deep models to the binding of Paxos. */
import type { PaxosAction, PaxosModelConfig, PaxosSystem } from '../../../src/paxos/index.ts';
import { asName, asNames, asNumbers, type Binding, type Plain } from '../../index.ts';
import { asMap, asSets } from '../common/constants.ts';
import { withDeepModels } from '../common/deep.ts';
import { opened } from '../common/opened.ts';
import { paxosBinding, paxosConfig } from './binding.ts';
import { deepModels, runs } from './deep.ts';

export function deepPaxosBinding(
  ...code: Parameters<typeof paxosBinding>
): Binding<PaxosSystem, PaxosAction> {
  return withDeepModels(opened(paxosBinding(...code)), runs, deepModels);
}

/** The configuration of the code, for the callers that read one constant at a time. */
export function configOf(constant: (name: string) => Plain): PaxosModelConfig {
  const functionOf = <T>(name: string, read: (x: Plain) => T): Record<string, T> =>
    Object.fromEntries([...asMap(constant(name))].map(([key, value]) => [key, read(value)]));
  return paxosConfig({
    Proposer: asNames(constant('Proposer')),
    Acceptor: asNames(constant('Acceptor')),
    Learner: asNames(constant('Learner')),
    Value: asNames(constant('Value')),
    Ballot: asNumbers(constant('Ballot')),
    Quorum: asSets(constant('Quorum')),
    PrepareQuorum: asSets(constant('PrepareQuorum')),
    Majorities: asSets(constant('Majorities')),
    Owner: functionOf('Owner', asName),
    Input: functionOf('Input', asNames),
  });
}
