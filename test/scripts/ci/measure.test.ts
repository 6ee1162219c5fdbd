/** How the full run turns its reports into costs. */
import { afterEach, beforeEach, expect, it } from 'vitest';
import { measuredCosts } from '../../../scripts/ci/measure.ts';
import { Folder } from '../../conformance/cli/support.ts';

let folder: Folder;
beforeEach(() => {
  folder = new Folder();
});
afterEach(() => folder.remove());

const before = {
  commit: 'abc',
  steps: { lint: 1, conform: 7 },
  tests: { 'test/passed': 1, 'test/failed': 2, 'test/deleted': 3 },
  models: { 'raft/deleted': 7 },
  specifications: {},
};
const units = ['package', 'test/passed', 'test/failed'].map((name) => ({
  name,
  digest: '',
  reused: undefined,
}));
const measured = () => measuredCosts(before, { units }, folder.path, new Set(['test/passed']));
const testCase = (name: string, suite: string, time: number) =>
  `<testcase name="${name}" classname="${suite}" time="${time}"/>`;

it('a check that passed gets its new cost, one that failed keeps its cost, and a deleted test is dropped', () => {
  folder.write({
    steps: 'lint\tfailed\t9\t8 + 1\ntypes\tpassed\t9\t4 + 1\n',
    'test-costs': 'test/passed\t10\ntest/failed\t20\ntest/fast\t5\n',
  });
  expect(measured()).toEqual({
    ...before,
    steps: { lint: 1, conform: 7, types: 5, 'slow-tests': 12 },
    tests: { 'test/passed': 10, 'test/failed': 2 },
  });
});

it("a step's processor time is divided among its models in proportion to their elapsed times", () => {
  folder.write({
    steps: 'conform\tpassed\t9\t8 + 0\nmodels\tpassed\t9\t3 + 0\n',
    'conform.xml':
      testCase('raft/a', 'raft', 1) +
      testCase('raft/b', 'raft', 3) +
      testCase('every action is taken', 'raft', 0),
    'models.xml':
      testCase('A.cfg', 'spec/raft/bugs', 10) +
      testCase('B.cfg', 'spec/raft/models', 10) +
      testCase('C.cfg', 'spec/paxos', 10),
  });
  expect(measured().models).toEqual({ 'raft/a': 2, 'raft/b': 6 });
  expect(measured().specifications).toEqual({ 'spec/raft': 2, 'spec/paxos': 1 });
});

it('a step that reused a model keeps its earlier costs', () => {
  folder.write({
    steps: 'conform\tpassed\t1\t1 + 0\n',
    'conform.xml': `${testCase('raft/a', 'raft', 1)}<property name="cached" value="true"/>`,
  });
  expect([measured().steps.conform, measured().models]).toEqual([7, before.models]);
});
