/** `lockstep review`, in a project as `lockstep init` writes it, under git. */
import { execFileSync } from 'node:child_process';
import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { parseLink, parseSubject } from '../../../conformance/explorer/api/link.ts';
import { createLibrary } from '../../../conformance/explorer/session/library.ts';
import { nodeHost } from '../explorer/host.ts';
import { Folder, type Ran } from './support.ts';

const folder = new Folder();
const project = new Folder(join(folder.path, 'project'));

function git(...args: readonly string[]): void {
  const identity = ['-c', 'user.name=Somebody', '-c', 'user.email=somebody@example.org'];
  execFileSync('git', [...identity, ...args], { cwd: project.path, stdio: 'ignore' });
}

beforeAll(async () => {
  await folder.run(['init', 'project', '--example', 'counter']);
  git('init', '--initial-branch', 'main');
  git('add', '--all');
  git('commit', '--message', 'Begin');
});
afterAll(() => folder.remove());

/** Reviews the project after a temporary text replacement in one file. */
async function reviewed(
  file: string,
  right: string,
  wrong: string,
  ...more: readonly string[]
): Promise<Ran> {
  const before = project.read(file);
  expect(before).toContain(right);
  project.write({ [file]: before.replace(right, wrong) });
  const mutantLimit = more.includes('--mutant-seconds') ? [] : ['--mutant-seconds', '600'];
  try {
    return await project.run([
      'review',
      '--workers',
      '1',
      '--time-limit',
      '600',
      ...mutantLimit,
      ...more,
    ]);
  } finally {
    project.write({ [file]: before });
  }
}

const shown = [
  `Add is no longer possible where it was before, in the code; the specification disagrees
  specification: spec/Counter.tla:23 (unchanged)
      Add(k) ==
          /\\ count + k <= Limit
          /\\ count' = count + k
  code: src/counter.ts:10 (changed)
      export function Add(limit: number, s: Counter, k: number): Counter | undefined {
    -   if (s.count + k > limit) return undefined;
    +   if (s.count + k >= limit) return undefined;
        return { count: s.count + k };
      }
  Example from counter/default, after Add(1), Add(3), Add(3):
    count = 7
    Add(3)
      - before: count: 7 -> 10
      + now: not possible
  See it: lockstep explore spec/Counter.tla --config spec/Counter.cfg --at 0.0.1.1:96acf15304005023 --differs 'spec-only:Add(3)' --open

Warning: if correct code may decline Add, add this to the binding:
  accept: { declined: { Add: 'TRUE' } },
Replace TRUE with the TLA+ condition for that. It may use k and the names of the specification
--verbose adds the paths, whole definitions and all changed steps.

Versions     main and the working tree
Bounds       Limit = 10, Amount = {1, 3}
Compared     1 model, 10 states, 20 transitions
Changed      Add
Not checked  other changes and faults, because a review ends at the first difference

REFUTED  Code and specification take different steps in 1 of 1 model.
`,
  'UNCHANGED  No reachable transition changed within the bounds of these models.',
];
const withoutTime = (text: string): string => text.replace(/^Time .*\n/m, '');

describe('a change of the code', () => {
  test('when an edit changes a guard, review prints a shortest example of the changed step', async () => {
    const { code, out } = await reviewed('src/counter.ts', '> limit', '>= limit');
    expect(code).toBe(20);
    expect(withoutTime(out)).toBe(withoutTime(shown[0] ?? ''));
  });

  test('`review` reports unchanged behaviour if an edit only rewrites `count + k > limit` as `limit < k + count`', async () => {
    const { out, code } = await reviewed(
      'src/counter.ts',
      's.count + k > limit',
      'limit < k + s.count',
      '--exit-code',
    );
    expect(code).toBe(0);
    expect(out).toMatch(/\d of \d mutants? killed: counter\/default/);
    expect(withoutTime(out).trimEnd().split('\n').at(-1)).toBe(shown[1]?.trimEnd());
  });

  test('`review` skips mutation testing if its time budget is 0 seconds', async () => {
    const mutants = async (seconds: string): Promise<readonly unknown[]> =>
      JSON.parse(
        (
          await reviewed(
            'src/counter.ts',
            's.count + k > limit',
            'limit < k + s.count',
            '--json',
            '--mutant-seconds',
            seconds,
          )
        ).out,
      ).mutants;
    expect(await mutants('0')).toEqual([]);
    expect(await mutants('600')).not.toEqual([]);
  });

  test('review checks no model if only a comment changed', async () => {
    const { out } = await reviewed('src/counter.ts', '/**', '/** Indeed:');
    expect(out).toContain('No model runs anything that changed');
  });
});

test('review reports a property violation if code and specification make the same bad change', async () => {
  const spec = project.read('spec/Counter.tla');
  const wrong = spec.replace('count + k <= Limit', 'count + k <= Limit + 1');
  expect(wrong).not.toBe(spec);
  project.write({ 'spec/Counter.tla': wrong });
  const { code, out } = await reviewed(
    'src/counter.ts',
    '> limit',
    '> limit + 1',
    '--exit-code',
    '--json',
  );
  project.write({ 'spec/Counter.tla': spec });
  expect(code).toBe(12);
  const { verdict, changes, models } = JSON.parse(out);
  expect(verdict).toBe('violated');
  expect(changes).toMatchObject([
    { action: 'Add', kind: 'appeared', sides: ['code', 'specification'], before: 'refused' },
  ]);
  expect(models).toMatchObject([{ name: 'counter/default', refuted: 0, unread: null }]);
});

test('if an edit loosens only the specification, review reports the step that the specification takes and the code does not', async () => {
  const { out } = await reviewed(
    'spec/Counter.tla',
    'count + k <= Limit',
    'count + k <= Limit + 1',
  );
  expect(out).toMatch(
    /Code and specification disagree on Add\(\d\): only the specification takes it/,
  );
});

test('review writes the review as a pull request comment, as SARIF and as HTML', async () => {
  const files = [
    '--markdown',
    'review.md',
    '--reporter',
    'sarif=review.sarif',
    '--report',
    'report',
  ];
  await reviewed('src/counter.ts', '> limit', '>= limit', ...files);
  expect(project.read('review.md')).toMatch(
    /^<!-- lockstep review -->\n\n### REFUTED .*\n- \*\*Changed:\*\* Add\n/s,
  );
  const [{ results }] = JSON.parse(project.read('review.sarif')).runs;
  expect(results).toMatchObject([
    {
      ruleId: 'divergence',
      level: 'error',
      locations: [{ physicalLocation: { region: { startLine: 10 } } }],
    },
  ]);
  expect(project.read('report/index.html')).toContain(
    'The path there: code and specification differ in Add',
  );
});

test('review rejects an unknown revision, binding or model, and a folder outside git', async () => {
  expect(await project.run(['review', 'nobody'])).toMatchObject({ code: 1 });
  expect((await project.run(['review', '--binding', 'none.ts'])).err).toContain(
    'There is no file none.ts',
  );
  expect((await project.run(['review', '--model', 'none'])).err).toContain(
    'There is no model none; there are: counter/default',
  );
  expect((await folder.run(['review'])).err).toContain('not a git repository');
});

test('when an edit changes a guard, `review` links to the explorer web page at a state where the change matters', async () => {
  const { out } = await reviewed(
    'src/counter.ts',
    '> limit',
    '>= limit',
    '--json',
    '--explorer',
    'https://example.org/explorer/',
  );
  const [{ explorer }] = JSON.parse(out).changes;
  const link = parseLink(new URL(explorer).hash);
  const subject = await parseSubject(link?.subject ?? '', async () => undefined);
  const session = await (await createLibrary(nodeHost)).open(subject);
  const { fingerprint, variables } = await session.view(
    link?.trail.path ?? { initial: 0, steps: [] },
  );
  expect(fingerprint).toBe(link?.state);
  expect(variables).toEqual([{ name: 'count', value: { kind: 'atom', text: '7' } }]);
});

describe('code that uses match and produce', () => {
  const STEP = `import { produce } from 'immer';
import { match } from 'ts-pattern';
import { Add } from './counter.ts';

function Remove(s) {
  if (s.count === 0) return undefined;
  return produce(s, (next) => {
    next.count = s.count - 1;
  });
}

export function step(limit, s, action) {
  return match(action)
    .with({ type: 'Add' }, ({ k }) => Add(limit, s, k))
    .with({ type: 'Remove' }, () => Remove(s))
    .exhaustive();
}
`;
  beforeAll(() => {
    symlinkSync(
      fileURLToPath(new URL('../../../node_modules', import.meta.url)),
      join(folder.path, 'node_modules'),
      'junction',
    );
    const binding = project
      .read('binding.ts')
      .replace('Add(Limit, s, k)', "step(Limit, s, { type: 'Add', k })")
      .replace('Remove(s)', "step(0, s, { type: 'Remove' })");
    project.write({
      'src/step.ts': STEP,
      'binding.ts': `import { step } from './src/step.ts';\n${binding}`,
    });
    git('add', '--all');
    git('commit', '--message', 'Use match');
  });

  test("if an edit changes one action's branch in a function that dispatches all actions, `review` lists only that action as affected", async () => {
    const { out } = await reviewed('src/step.ts', 'Add(limit, s, k)', 'Add(+limit, s, k)');
    expect(out).toMatch(/^step, used by Add: the code changed/m);
    expect(out).toMatch(/2 of 2 mutants killed/);
  });

  test('if an edit changes a callback inside the code of one action, `review` lists that action as affected, and not the other action', async () => {
    const { out } = await reviewed('src/step.ts', 's.count - 1', '-1 + s.count');
    expect(out).toMatch(/^Remove\b/m);
    expect(out).not.toMatch(/^(Add|step)\b/m);
    expect(out).toMatch(/2 of 2 mutants killed/);
  });
});
