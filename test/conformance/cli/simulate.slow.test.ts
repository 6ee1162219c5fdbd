/** `lockstep simulate`, with its worker threads. */
import { afterAll, expect, it } from 'vitest';
import { unwrapped } from '../../unwrapped.ts';
import { Folder } from './support.ts';

const folder = new Folder();
afterAll(() => folder.remove());

it('simulate --workers 1 runs all the requested seeds', async () => {
  const { code, out } = await folder.run([
    'simulate',
    'raft',
    '--runs',
    '11',
    '--steps',
    '100',
    '--workers',
    '1',
    '--json',
  ]);
  expect(JSON.parse(out)).toMatchObject({
    verdict: 'ok',
    complete: true,
    protocols: [{ protocol: 'raft', seeds: 11, validated: 1 }],
  });
  expect(code).toBe(0);
});

it('simulate rejects an unknown protocol or fault kind', async () => {
  expect((await folder.run(['simulate', 'zab'])).code).toBe(1);
  expect((await folder.run(['simulate', 'raft', '--without', 'rain'])).err).toContain(
    '--without needs kinds of faults',
  );
});

const SHORT = ['simulate', 'raft', '--seed', '1', '--steps', '100', '--workers', '1'];

it('`simulate --require-coverage` fails if a scenario such as a read at a deposed leader never occurs', async () => {
  const alone = [...SHORT, '--nodes', '1'];
  const { code, out } = await folder.run([...alone, '--json']);
  expect([code, JSON.parse(out).protocols[0].situations['read-at-deposed-leader']]).toEqual([0, 0]);
  const required = await folder.run([...alone, '--require-coverage']);
  expect(required.code).toBe(21);
  expect(required.out).toMatch(/^read-at-deposed-leader +0$/m);
  expect(unwrapped(required.out)).toMatch(/because raft never reached .*read-at-deposed-leader/);
});

const LOSSY = 'codec: { state: { encode: () => 0, decode: () => ({ sum: 0 }) } },';

it.each([
  ['is sound', 'sum + n', '', 0, /^library-call-answered +[1-9]/m],
  [
    'uses its own random numbers',
    'sum + Math.random()',
    '',
    12,
    /\nRepeat .*--machine[\s\S]*MachinesAgree[\s\S]*\sat\s+state\.sum/,
  ],
  [
    'has a codec that loses data',
    'sum + n + 1',
    LOSSY,
    12,
    /CodecRestores.*state\.sum is different/,
  ],
  ['throws', 'n.missing.field', '', 12, /NoError.*reading 'field'/],
])(
  'simulate --machine passes a correct user state machine and fails a faulty one (the machine %s)',
  async (name, next, codec, exit, text) => {
    const file = `${name}.mjs`;
    const machine = `{ ${codec} initial: { sum: 0 }, apply: ({ sum }, n) => ({ state: { sum: ${next} } }) }`;
    folder.write({
      [file]: `export const machine = ${machine};\nexport const command = (random) => Math.floor(random() * 9);`,
    });
    const { code, out } = await folder.run([...SHORT, '--machine', file]);
    expect([code, out]).toEqual([exit, expect.stringMatching(text)]);
  },
);

it("a finding of simulate points to the user's state machine, or else to the protocol's specification", async () => {
  folder.write({
    'dice.mjs':
      'export const machine = { initial: 0, apply: () => ({ state: Math.random() }) }, command = () => 1;',
  });
  const fileOf = async (...more: readonly string[]): Promise<string> => {
    await folder.run([...SHORT, ...more, '--reporter', 'sarif=out.sarif']);
    return JSON.parse(folder.read('out.sarif')).runs[0].results[0].locations[0].physicalLocation
      .artifactLocation.uri;
  };
  expect(await fileOf('--machine', 'dice.mjs')).toBe('dice.mjs');
  expect(await fileOf('--require-coverage')).toMatch(/spec\/[\w-]+\/Trace\w+\.tla$/);
});

it('simulate reports a missing export in the --machine file', async () => {
  folder.write({
    'half.mjs': 'export const machine = { initial: 0, apply: (state) => ({ state }) };',
  });
  expect(await folder.run([...SHORT, '--machine', 'half.mjs'])).toMatchObject({
    code: 1,
    err: expect.stringContaining('must export `command`'),
  });
});

it('`simulate --require-pairs` names pairs that never overlapped, and refuses options that rule pairs out', async () => {
  const { code, out } = await folder.run([
    'simulate',
    '--seed',
    '1',
    '--steps',
    '100',
    '--workers',
    '1',
    '--require-pairs',
  ]);
  expect([code, out]).toEqual([
    21,
    expect.stringMatching(/because \d+ pairs never overlapped, such as\s+\S+\s+\+\s+\S+/),
  ]);
  expect(await folder.run([...SHORT, '--require-pairs'])).toMatchObject({
    code: 1,
    err: expect.stringContaining('needs every feature'),
  });
});
