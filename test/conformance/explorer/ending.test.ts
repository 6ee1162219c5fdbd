/**
 * The headline at the end of each kind of counterexample, reached through the link that
 * `lockstep check` prints.
 */
import { afterAll, beforeEach, expect, it, vi } from 'vitest';
import { parseLink, parseSubject } from '../../../conformance/explorer/api/link.ts';
import type { Path, Session, Subject } from '../../../conformance/explorer/api/types.ts';
import { createLibrary } from '../../../conformance/explorer/session/library.ts';
import { Folder } from '../cli/support.ts';
import { nodeHost } from './host.ts';

const MODULE = `---- MODULE T ----
EXTENDS Naturals, Sequences
VARIABLE x
Init == x = 0
Up == x < 3 /\\ x' = x + 1
Down == x = 3 /\\ x' = 1
Wait(i) == x = 3 /\\ i > 2 /\\ x' = 0
Stuck == Up \\/ \\E i \\in 1..2 : Wait(i)
Next == Up \\/ Down
Spec == Init /\\ [][Next]_x /\\ WF_x(Next)
Walk == x' = <<1, 2>>[x + 1]
Back == []<>(x = 0)
Listed == <<7, 8>>[x + 1] > 0
Small == x < 2
Starts == x = 1 /\\ [](x >= 0)
Counts == Init /\\ [][x' = x + 1]_x /\\ WF_x(x' = x + 1)
Parity == x % 2
Rests == <>[](x % 2 = 0)
====
`;

const folder = new Folder();
const library = createLibrary(nodeHost);
beforeEach(() => void vi.stubEnv('LOCKSTEP_EXPLORER', 'https://example.org/'));
afterAll(() => {
  vi.unstubAllEnvs();
  folder.remove();
});

async function counterexample(
  config: string,
): Promise<{ readonly subject: Subject; readonly session: Session; readonly path: Path }> {
  folder.write({ 'T.tla': MODULE, 'T.cfg': config });
  const link = parseLink(
    new URL(JSON.parse((await folder.run(['check', 'T.tla', '--json'])).out).explorer).hash,
  );
  if (link === undefined) throw new Error('There is no link');
  const subject = await parseSubject(link.subject, async () => undefined);
  return { subject, session: await (await library).open(subject), path: link.trail.path };
}

it.each([
  [
    'INIT Init NEXT Stuck',
    'Deadlock: no step is possible in this state',
    /^Wait\(1\) and 1 more step need i > 2\. If/,
    '',
  ],
  [
    'SPECIFICATION Spec PROPERTY Back',
    'Back is violated: the last 3 steps can repeat for ever',
    /after step 1: Up, Up, Down\.$/,
    '[]<>(x = 0)',
  ],
  [
    'INIT Init NEXT Next PROPERTY Back',
    'Back is violated: the system can stay in this state for ever',
    /Possible steps: Up\.$/,
    '[]<>(x = 0)',
  ],
  ['INIT Init NEXT Walk', 'Evaluation error in a step from this state', /3/, '<<1, 2>>[x + 1]'],
  ['INIT Init NEXT Next INVARIANT Listed', 'Evaluation error in Listed', /3/, '<<7, 8>>[x + 1]'],
  [
    'INIT Init NEXT Walk INVARIANTS Small Listed',
    'Small is violated: x is 2, so x < 2 is false',
    /^$/,
    'x < 2',
  ],
  [
    'SPECIFICATION Spec PROPERTY Starts',
    'Starts is violated: x is 0, so x = 1 is false',
    /^$/,
    'x = 1',
  ],
])(
  "the explorer explains the violation in a counterexample's last state, and in no earlier state (configuration %s)",
  async (config, sentence, detail, marked) => {
    const { session, path } = await counterexample(config);
    const { failure } = await session.view(path);
    expect(failure?.sentence).toBe(sentence);
    expect(failure?.detail ?? '').toMatch(detail);
    expect(failure?.excerpt?.lines.map(([, part]) => part).join('') ?? '').toBe(marked);
    for (const n of path.steps.keys())
      expect(
        (await session.view({ ...path, steps: path.steps.slice(0, n) })).failure,
      ).toBeUndefined();
  },
);

it.each(['CHECK_DEADLOCK FALSE', 'CONSTRAINT Small'])(
  'the explorer reports no deadlock if deadlock checking is off, or if only a CONSTRAINT prevents further steps (%s)',
  async (setting) => {
    const { subject, path } = await counterexample('INIT Init NEXT Stuck');
    if (subject.kind !== 'spec') throw new Error('The link has no specification');
    const files = subject.files.map((file) =>
      file.path === 'T.cfg' ? { ...file, text: `${file.text} ${setting}` } : file,
    );
    const view = await (await (await library).open({ ...subject, files })).view(path);
    expect([view.steps, view.failure]).toEqual([[], undefined]);
  },
);

it('at the end of a liveness counterexample, the explorer marks the liveness property as violated', async () => {
  const live = await counterexample('SPECIFICATION Spec PROPERTY Back');
  expect((await live.session.view(live.path)).kept).toEqual([{ name: 'Back', holds: false }]);
  const stuck = await counterexample('INIT Init NEXT Up');
  expect((await stuck.session.view(stuck.path)).failure).toMatchObject({
    variables: ['x'],
    detail: expect.stringMatching(/^Up needs x < 3/),
  });
});

it('the explorer shows no loop for a counterexample whose states repeat only under a VIEW', async () => {
  const { subject, session, path } = await counterexample(
    'SPECIFICATION Counts PROPERTY Rests VIEW Parity',
  );
  expect(subject).not.toHaveProperty('cycle');
  expect((await session.view(path)).failure).toBeUndefined();
});

it('the explorer shows no liveness violation if its URL describes a counterexample whose loop does not close', async () => {
  const { subject, path } = await counterexample('SPECIFICATION Spec PROPERTY Back');
  if (subject.kind !== 'spec') throw new Error('The link has no specification');
  const session = await (await library).open({
    ...subject,
    cycle: { property: 'Back', path, steps: 2 },
  });
  expect((await session.view(path)).failure).toBeUndefined();
});
