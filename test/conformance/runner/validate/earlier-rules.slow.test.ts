/**
 * A line that follows an earlier rule is rejected, with a note if an earlier release may have
 * written it.
 */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { Folder, type Ran } from '../../cli/support.ts';
import { EVENTFUL, type Logs, tracedRun } from './traced-run.ts';

const CHANGES = ['AddServer', 'RemoveServer', 'ChangeVoters', 'LeaveJoint'] as const;
const SEEDS = 50;

interface Line {
  readonly action?: string;
  readonly j?: string;
  readonly taken?: boolean;
  readonly revised?: boolean | undefined;
  readonly seen?: Readonly<Record<string, unknown>>;
}

/** A line in a server's log. */
interface Place {
  readonly logs: Logs;
  readonly server: string;
  readonly index: number;
  readonly line: Line;
}

const folder = new Folder();
afterAll(() => folder.remove());

/** For each action, a line that changes a lease. */
const withLease = new Map<string | undefined, Place>();
/** The lines of a run without leases. */
let plain: readonly Place[] = [];

async function placesIn(seed: number, leaseReads: boolean): Promise<readonly Place[]> {
  const logs = await tracedRun({
    protocol: 'raft',
    seed,
    steps: 1000,
    mix: { ...EVENTFUL, leaseReads, changes: 150 },
  });
  return [...logs].flatMap(([server, lines]) =>
    lines.map((text, index) => ({ logs, server, index, line: JSON.parse(text) })),
  );
}

const isPromotion = ({ line }: Place): boolean =>
  line.action === 'AddServer' && line.taken !== false;
const isSelfRemoval = ({ line, server }: Place): boolean =>
  line.action === 'RemoveServer' && line.taken !== false && line.j === server;
const isRefusedRemoval = ({ line }: Place): boolean =>
  line.action === 'RemoveServer' && line.taken === false;

beforeAll(async () => {
  for (let seed = 1; seed <= SEEDS && !CHANGES.every((change) => withLease.has(change)); seed++)
    for (const place of await placesIn(seed, true))
      if (place.line.seen?.lease !== undefined && !withLease.has(place.line.action))
        withLease.set(place.line.action, place);
  for (
    let seed = 1;
    seed <= SEEDS &&
    ![isPromotion, isSelfRemoval, isRefusedRemoval].every((test) => plain.some(test));
    seed++
  )
    plain = await placesIn(seed, false);
});

/** Validates the logs with one line edited. */
function validate(
  place: Place | undefined,
  edit: (line: Line) => Line,
  ...options: readonly string[]
): Promise<Ran> {
  if (place === undefined) throw new Error('no seed has such a line');
  const { logs, server, index, line } = place;
  for (const [name, lines] of logs)
    folder.write({
      [`${name}.ndjson`]: `${(name === server ? lines.with(index, JSON.stringify(edit(line))) : lines).join('\n')}\n`,
    });
  return folder.run([
    'validate',
    ...[...logs.keys()].map((name) => `${name}.ndjson`),
    '--workers',
    '1',
    ...options,
  ]);
}

const keepsLease = (line: Line): Line => ({ ...line, seen: { ...line.seen, lease: undefined } });
const unmarked = (line: Line): Line => ({ ...line, revised: undefined });
const earlier = (line: Line): Line => unmarked(keepsLease(line));

it.each(CHANGES)(
  'an old log whose lease outlasts %s is rejected with a note that names the release',
  async (change) => {
    const { code, out } = await validate(withLease.get(change), earlier, '--json');
    expect([code, JSON.parse(out).at]).toMatchObject([
      20,
      { earlierRule: expect.stringContaining('0.2.1') },
    ]);
  },
);

it.each(CHANGES)('a current server whose lease outlasts %s gets no note', async (change) => {
  const { code, out } = await validate(withLease.get(change), keepsLease, '--json');
  const { at } = JSON.parse(out);
  expect([code, at.differences[0].variable, at.earlierRule]).toEqual([20, 'lease', undefined]);
});

it.each([
  ['another wrong variable', { currentTerm: 999 }],
  ['a lease that neither rule gives', { lease: { left: 99_999, claim: 0, yielded: false } }],
])('an old line with %s gets no note', async (_, wrong) => {
  const { code, out } = await validate(withLease.get('RemoveServer'), (line) => ({
    ...earlier(line),
    seen: { ...earlier(line).seen, ...wrong },
  }));
  expect(code).toBe(20);
  expect(out).not.toContain('0.2.1');
});

it('an unmarked line that ends its lease validates', async () => {
  expect((await validate(withLease.get('RemoveServer'), unmarked)).code).toBe(0);
});

it('the text and the reporters contain the note', async () => {
  const { out } = await validate(
    withLease.get('RemoveServer'),
    earlier,
    '--reporter',
    'sarif=out.sarif',
  );
  expect(out).toMatch(/Note: This leader keeps its lease .* 0\.2\.1/);
  expect(JSON.parse(folder.read('out.sarif')).runs[0].results[0].message.text).toContain('0.2.1');
});

it.each([
  ['an old refusal to remove a learner gets a note', {}, expect.stringContaining('0.1.0')],
  ['a current refusal to remove a learner gets no note', { revised: true }, undefined],
  ['an old refusal that changes the state gets no note', { seen: { currentTerm: 999 } }, undefined],
])('%s', async (_, more, note) => {
  const refusal = (line: Line): Line => ({
    ...unmarked(line),
    action: 'RemoveServer',
    taken: false,
    seen: {},
    ...more,
  });
  const { code, out } = await validate(plain.find(isPromotion), refusal, '--json');
  const { at } = JSON.parse(out);
  expect([code, at.message, at.earlierRule]).toEqual([
    20,
    expect.stringContaining('did not take it'),
    note,
  ]);
});

it('an old refusal to remove a voter gets no note', async () => {
  const { code, out } = await validate(
    plain.find(isSelfRemoval),
    (line) => ({ ...unmarked(line), taken: false, seen: {} }),
    '--json',
  );
  const { at } = JSON.parse(out);
  expect([code, at.message, at.earlierRule]).toEqual([
    20,
    expect.stringContaining('did not take it'),
    undefined,
  ]);
});

it('a current server marks the removals that it refuses', () => {
  expect(new Set(plain.filter(isRefusedRemoval).map(({ line }) => line.revised))).toEqual(
    new Set([true]),
  );
});
