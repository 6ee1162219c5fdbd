/** `npm start` calls a model a scenario if and only if it is one. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { modelsOf, root } from '../../scripts/models/manifest.ts';
import { ORDINARY, PROTOCOLS } from '../../scripts/start/plan.ts';

const IN_MANIFEST: Readonly<Record<string, readonly [folder: string, prefix: string]>> = {
  'basic-raft': ['basic', 'raft_'],
  'basic-pull-raft': ['basic', 'pull_'],
  paxos: ['paxos', ''],
};

/** Every scenario lists its candidates, and some also list their messages. */
function listsCandidates(protocol: string, model: string): boolean {
  const [folder, prefix] = IN_MANIFEST[protocol] ?? expect.fail();
  const { config } = modelsOf(folder).find(({ name }) => name === prefix + model) ?? expect.fail();
  return /Electable <- (?!Anybody)/.test(readFileSync(`${root}/${folder}/${config}`, 'utf8'));
}

test.each(PROTOCOLS)('the model of $name has the right label', ({ name, model, isScenario }) => {
  expect(listsCandidates(name, model)).toBe(isScenario);
  if (isScenario) expect(listsCandidates(name, ORDINARY)).toBe(false);
});
