/** How `conform` and `review` describe each kind of divergence, in text and JSON. */
import { execFileSync } from 'node:child_process';
import { describe, expect, test } from 'vitest';
import { doorProject, type Edit, edit } from './door.ts';

const SPEC_ONLY: Edit = ['Door.tla', 'Close == door = "open"', 'Close == door # "shut"'];
const CODE_ONLY: Edit = ['Door.tla', 'Close == door = "open"', 'Close == door = "ajar"'];
const ELSEWHERE: Edit = ['Door.tla', '/\\ door\' = "shut"', '/\\ door\' = "locked"'];
const INITIAL: Edit = ['Door.tla', 'Init == door = "shut"', 'Init == door = "open"'];
const shut = '"shut"';
const open = '"open"';
const locked = '"locked"';

describe('conform --json', () => {
  test.for([
    [
      SPEC_ONLY,
      {
        pathChanges: [[{ path: 'door', before: shut, after: locked }]],
        state: { door: locked },
        next: { spec: { door: shut }, code: null },
        differences: [{ path: 'door', spec: shut, code: locked }],
      },
    ],
    [
      CODE_ONLY,
      {
        state: { door: open },
        next: { spec: null, code: { door: shut } },
        differences: [{ spec: open, code: shut }],
      },
    ],
    [
      ELSEWHERE,
      {
        state: { door: open },
        outcomes: { spec: 1, code: 1 },
        differences: [{ spec: locked, code: shut }],
      },
    ],
    [
      INITIAL,
      { kind: 'initial', state: null, next: { spec: { door: open }, code: { door: shut } } },
    ],
  ] as const)(
    "conform --json includes both the specification's and the code's next state at a divergence (case: %j)",
    async ([change, expected]) => {
      const { out } = await doorProject(change).run([
        'conform',
        '--json',
        '--trace-out',
        'trace.json',
      ]);
      expect(JSON.parse(out).models[0].divergence).toMatchObject(expected);
    },
  );

  test('if a code action fails the refinement check, the JSON report lists the specification steps that it is mapped to', async () => {
    const folder = doorProject(ELSEWHERE, [
      'binding.mjs',
      "protocol: 'door',",
      "protocol: 'door', relation: 'refines',",
    ]);
    const { out } = await folder.run(['conform', '--json', '--trace-out', 'trace.json']);
    const changes = [{ path: 'door', before: open, after: locked }];
    expect(JSON.parse(out).models[0].divergence.sequence).toEqual({
      steps: ['Close'],
      at: 1,
      outcomes: 1,
      changes,
    });
  });

  test('if a trace has a step that the specification forbids, the JSON report shows the values before and after that step', async () => {
    const folder = doorProject();
    folder.write({
      'wrong.itf.json': JSON.stringify({
        vars: ['door'],
        states: [{ door: 'shut' }, { door: 'gone' }],
      }),
    });
    const { out } = await folder.run([
      'conform',
      '--model',
      'key',
      '--traces',
      'wrong.itf.json',
      '--json',
    ]);
    expect(JSON.parse(out).models[0].traces[0].failure).toMatchObject({
      changes: { trace: [{ before: shut, after: '"gone"' }], nearest: [{ before: shut }] },
      explorer: expect.stringContaining('explore Door.tla'),
    });
  });
});

async function reviewed(...edits: readonly Edit[]) {
  const folder = doorProject();
  for (const args of [
    'init',
    'add --all',
    '-c user.name=A -c user.email=a@example.org commit --message Begin',
  ])
    execFileSync('git', args.split(' '), { cwd: folder.path, stdio: 'ignore' });
  for (const one of edits) edit(folder, one);
  const argv = ['review', 'HEAD', '--workers', '1', '--mutant-seconds', '0', '--exit-code'];
  const { code, out } = await folder.run(argv);
  return { code, text: out, document: JSON.parse((await folder.run([...argv, '--json'])).out) };
}

describe('review', () => {
  test.for([
    [
      SPEC_ONLY,
      'on Close: only the specification takes it',
      { next: { code: null }, path: ['Lock'] },
    ],
    [CODE_ONLY, 'on Close: only the code takes it', { next: { spec: null }, path: ['Open'] }],
    [
      ELSEWHERE,
      'on Close: it leads to different states',
      { differences: [{ spec: locked, code: shut }] },
    ],
    [INITIAL, 'on the initial states', { kind: 'initial' }],
  ] as const)(
    'if only the specification is edited, `lockstep review` names the step on which the code now disagrees (edit %j)',
    async ([change, said, difference]) => {
      const { code, text, document } = await reviewed(change);
      expect([code, text]).toEqual([
        20,
        expect.stringContaining(`Code and specification disagree ${said}`),
      ]);
      const own = document.models.find(({ name }: { name: string }) => name === 'door/key');
      expect([document.verdict, own]).toMatchObject(['refuted', { difference }]);
    },
  );

  test('`lockstep review` fails if an edit relabels all models as "large", so that none is checked by default', async () => {
    const { code, text } = await reviewed(
      SPEC_ONLY,
      ['binding.mjs', "size: 'default'", "size: 'large'"],
      ['binding.mjs', "size: 'small'", "size: 'large'"],
    );
    expect(code).toBe(20);
    expect(text).toContain('size was changed (default -> large)');
    expect(text).toContain(
      'Not compared: door: the change may affect it, but not in a default model',
    );
  });

  test('if an edit changes the initial state in both code and specification, `lockstep review` shows the old and new state', async () => {
    const { document } = await reviewed(INITIAL, [
      'binding.mjs',
      "[{ door: 'shut' }]",
      "[{ door: 'open' }]",
    ]);
    expect(document).toMatchObject({
      verdict: 'changed',
      changes: [{ action: 'Init', before: [`door = ${shut}`], after: [`door = ${open}`] }],
    });
  });
});
