import { expect, it } from 'vitest';
import { checkModel } from '../../../../conformance/checker/index.ts';
import { parseSchedule, scheduleText } from '../../../../conformance/clusters/raft-kit/schedule.ts';
import { subjectOf } from '../../../../conformance/explorer/index.ts';
import { modelOf, specTexts } from '../../../../conformance/explorer/session/spec.ts';
import { finished } from '../../../../conformance/runner/index.ts';
import { findSpec } from '../../../../conformance/runner/index-node.ts';
import { expectLockstep } from '../../../../conformance/workflows/vitest/index.ts';
import { bindingOf, type Edits, type Options, reportOf, stateOf } from './planted.ts';

const ELECTION = 'nodes 3; timer n1; deliver n1>n2 1; deliver n2>n1 1';
const FORGETS_LOG = { 'log: [] };': 'log: [] }; this.disk.log = [];' };

const run = async (schedule: string, options: Options = {}, edits: Edits = {}) =>
  expectLockstep(bindingOf(edits, options), { schedule });

it('a passing schedule counts as tested, not exhaustive', async () => {
  expect(await run(`${ELECTION}; heal`)).toMatchObject({
    proved: false,
    claim: expect.stringContaining('progress after the faults, in 1 schedule'),
  });
});

it('a broken rule for steps is a gap at the first level and a violation at the second, unless it is accepted', async () => {
  const schedule = `${ELECTION}; submit n1; restart n1`;
  await expect(run(schedule, {}, FORGETS_LOG)).rejects.toThrow(
    /broken: \['RestartKeepsLog'\].*INCOMPLETE/s,
  );
  await expect(run(schedule, { level: 'steps' }, FORGETS_LOG)).rejects.toThrow(
    `{ schedule: '${schedule}' }`,
  );
  const { claim } = await run(
    schedule,
    { level: 'steps', accept: { broken: ['RestartKeepsLog'] } },
    FORGETS_LOG,
  );
  expect(claim).toContain('passed 1 schedule except for 1 rule');
  expect(claim).toContain('the code breaks RestartKeepsLog');
});

it('an ordered network does not deliver a message after a later one', async () => {
  const schedule = 'nodes 3; timer n1; timer n1; deliver n1>n2 2; deliver n1>n2 1';
  expect(await run(schedule)).not.toHaveProperty('gaps');
  await expect(run(schedule, { network: 'ordered' })).rejects.toThrow(
    'step 4 of the saved schedule',
  );
});

it('the explorer can load the run of a report, whose modules all have absolute paths', async () => {
  const { findings } = await reportOf(
    bindingOf(FORGETS_LOG, {
      level: 'steps',
      runs: 0,
      schedules: [`${ELECTION}; submit n1; restart n1`],
    }),
  );
  const [, path = '', steps = ''] =
    /explore (\S+) --at 0([.0]+):/.exec(findings[0]?.explorer ?? '') ?? [];
  const { model } = modelOf(specTexts(subjectOf(findSpec('', path, {}))));
  expect(steps).toBe('.0'.repeat(8));
  expect(checkModel(model, {})).toMatchObject({ property: 'RestartKeepsLog' });
});

it('a Raft that needs all three nodes makes no progress with one node down', async () => {
  const needsAll = { '2 * count > this.peers.length + 1': 'count > this.peers.length' };
  await expect(run('nodes 3; heal', {}, needsAll)).resolves.toBeDefined();
  await expect(run('nodes 3; heal without n2', {}, needsAll)).rejects.toThrow(
    'Progress is violated',
  );
  await expect(run('nodes 3; heal without n1 n2')).rejects.toThrow('must name a minority');
});

it('a broken rule for steps does not hide the later violation of safety', async () => {
  const { rules } = await reportOf(
    bindingOf(FORGETS_LOG, { level: 'steps', nodes: [3], runs: 15 }),
  );
  expect(rules).toEqual(expect.arrayContaining(['RestartKeepsLog', 'LeaderCompleteness']));
});

it('nodes tell whether a timer is due, and why they last refused a command', async ({
  onTestFinished,
}) => {
  const submit = () => {
    setTimeout(() => {}, 1);
    throw new Error('busy');
  };
  const nodes = bindingOf({}, { submit }).kit.start('.');
  onTestFinished(() => finished(nodes.close()));
  await finished(nodes.create('n1', ['n1', 'n2']));
  expect([nodes.isDue('n1'), nodes.refusals?.get('Submit')]).toEqual([false, undefined]);
  await finished(nodes.step('n1', { type: 'Submit', command: 'c1' }));
  expect([nodes.isDue('n1'), nodes.refusals?.get('Submit')]).toEqual([true, 'busy']);
});

it('every node is torn down once', async () => {
  const ended: unknown[] = [];
  await run(ELECTION, { teardown: (node) => ended.push(node) });
  expect([ended.length, new Set(ended).size]).toEqual([3, 3]);
});

it.each<[string, Options]>([
  ['role must be one of follower', { read: (node) => ({ ...stateOf(node), role: '2' }) }],
  [
    'commitIndex must be a whole number',
    { read: (node) => ({ ...stateOf(node), commitIndex: -1 }) },
  ],
  ['each field must be one of', { read: (node) => ({ ...stateOf(node), aplied: [] }) }],
  [
    'each item of applied must be a command',
    { read: (node) => ({ ...stateOf(node), applied: [{ key: 'c1' }] }) },
  ],
  [
    'The node n1 cannot be created or read: no disk',
    { create: () => Promise.reject(new Error('no disk')) },
  ],
  ['the last one was rejected: busy', { submit: () => Promise.reject(new Error('busy')) }],
  ['The step fails: broken', { deliver: () => Promise.reject(new Error('broken')) }],
  ['nodes must be a list of numbers from 2 to 7', { nodes: [1] }],
  ['accept names Logmatching, which is not a rule', { accept: { broken: ['Logmatching'] } }],
  ['write "accept": {"broken":["LogMatching"]}', JSON.parse('{ "accept": ["LogMatching"] }')],
])('a faulty binding fails with a message that names the cause: %s', async (message, options) => {
  await expect(run(`${ELECTION}; heal`, options)).rejects.toThrow(message);
});

it('a check without any schedule does not pass', async () => {
  await expect(expectLockstep(bindingOf({}, { runs: 0 }))).rejects.toThrow('no step was taken');
});

it('a schedule may be typed on several lines, with extra spaces', () => {
  expect(
    scheduleText(
      parseSchedule('\uFEFF nodes 3\r\n timer  n1;\r\n\tdeliver n1 > n2 1; deliver n2>n1 1;\r\n'),
    ),
  ).toBe(ELECTION);
});

it.each(['timer n4', 'deliver n1>n2 0', 'heal'])(
  'a schedule with a wrong step is refused, and the message quotes the step: %s',
  (step) => {
    expect(() => parseSchedule(`nodes 3; ${step}; timer n1`)).toThrow(`"${step}" is not a step`);
  },
);
