/**
 * Bindings that do not fit their specification. Each test adds a typical JavaScript mistake to a
 * correct binding.
 */
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { EXIT } from '../../../conformance/cli/shared/host.ts';
import { LOCK_FILES as files } from './lock-example.ts';
import { Folder } from './support.ts';

/**
 * Minimal stand-ins for the package's exports, because the temporary folder has no node_modules.
 */
const PACKAGE = [
  'const anyBinding = (b) => ({ protocol: b.protocol, spec: b.spec, models: b.models, madeAt: new Error().stack, open: (use) => use(b) });',
  'const asNames = (x) => x;',
].join(' ');
const BINDING = files['binding.mjs'].replace(
  /^import .* from 'lockstep-consensus\/conformance';$/m,
  PACKAGE,
);

const folder = new Folder();
beforeAll(() => folder.write(files));
afterAll(() => folder.remove());

let written = 0;

/** Runs `conform` on the binding after these text replacements. */
async function told(
  ...changes: readonly (readonly [right: string, wrong: string])[]
): Promise<{ readonly code: number; readonly err: string }> {
  const name = `changed-${++written}.mjs`;
  let text = BINDING;
  for (const [right, wrong] of changes) {
    expect(text.split(right), right).toHaveLength(2);
    text = text.replace(right, wrong);
  }
  folder.write({ [name]: text });
  const { code, err } = await folder.run(['conform', `./${name}`]);
  return { code, err: err.replaceAll(name, 'binding.mjs') };
}

const RELEASE = "name: 'Release', parameters: [t.model(a.c)]";

test('conform exits with 0 and prints no warning for a binding that matches its specification', async () => {
  expect(await told()).toEqual({ code: 0, err: '' });
});

test('an action that the model switches off with an empty set is a difference, not a fault of the binding', async () => {
  const off = String.raw`(\E c \in Client : Ask(c) \/ Take(c)) \/ \E c \in {} : Release(c)`;
  const spec = files['Lock.tla'].replace(/(?<=Next == ).*/, off);
  folder.write({ 'Lock.tla': spec });
  const result = await told();
  folder.write(files);
  expect(result).toEqual({ code: 20, err: '' });
});

describe('one mistake', () => {
  test.each<[what: string, right: string, wrong: string, says: string]>([
    [
      'a misspelled action',
      "name: 'Take'",
      "name: 'Tkae'",
      'binding.mjs:22: actions.Take: the specification has no action Tkae; did you mean Take(c) (Lock.tla:13:1)?',
    ],
    [
      'a misspelled variable',
      'waiting: (s)',
      'waitng: (s)',
      'binding.mjs:18: variables.waitng: the specification has no variable waitng; did you mean waiting (Lock.tla:3:19)?',
    ],
    [
      'an extra variable',
      'variables: {',
      'variables: { votes: () => t.int(0),',
      'variables.votes: the specification has no variable votes; it has holder (Lock.tla:3:11), waiting (Lock.tla:3:19)',
    ],
    [
      'a missing variable',
      'waiting: (s) => t.set(s.waiting.map(t.model)),',
      '',
      "binding.mjs:16: variables.waiting is missing: it must compute the specification's variable waiting (Lock.tla:3:19) from a state",
    ],
    [
      'a missing action',
      `Release: (a) => [{ ${RELEASE} }],`,
      '',
      "binding.mjs:20: actions.Release is missing: it must map the code's action Release to steps of the specification",
    ],
    [
      'a missing parameter',
      RELEASE,
      "name: 'Release', parameters: []",
      'the action Release(c) (Lock.tla:19:1) has 1 parameter, but the binding gives 0',
    ],
    [
      'no parameter list',
      RELEASE,
      "name: 'Release'",
      'the step Release needs a list of its parameters: [c]',
    ],
    [
      'a plain JavaScript value as a parameter',
      RELEASE,
      "name: 'Release', parameters: [a.c]",
      'c is "alice", not a value built with t, such as alice, bob',
    ],
    [
      'a parameter of the wrong type',
      RELEASE,
      "name: 'Release', parameters: [t.str(a.c)]",
      'c is "alice", but should be one of alice, bob (t.model)',
    ],
    [
      'no list of steps',
      `[{ ${RELEASE} }]`,
      `({ ${RELEASE} })`,
      "actions.Release must return a list of steps, such as [{ name: 'Release', parameters: [] }]",
    ],
    [
      'a misspelled state property',
      's.waiting.map',
      's.wating.map',
      "variables.waiting cannot be read: Cannot read properties of undefined (reading 'map'); it reads wating, which does not exist; did you mean waiting?",
    ],
    [
      'undefined passed to t.int',
      "t.model(s.holder ?? 'None')",
      't.int(s.hodler)',
      'variables.holder cannot be read: t.int needs a whole number, not undefined; it reads hodler, which does not exist; did you mean holder?',
    ],
    [
      'a plain JavaScript value as a variable',
      "t.model(s.holder ?? 'None')",
      's.holder',
      'variables.holder must return a value built with t',
    ],
    [
      'a misspelled `refinement`',
      'refinement: (t)',
      'refinment: (t)',
      'the binding has no refinement: the mapping from the code to the variables and actions of the specification; did you mean refinment?',
    ],
    [
      'a misspelled `next`',
      'next: (s, a)',
      'nxt: (s, a)',
      'binding.mjs:13: what code returns has no next: the state after an action; did you mean nxt?',
    ],
  ])(
    '`conform` rejects a malformed binding with exit code 151 and explains the mistake (mistake: %s)',
    async (_, right, wrong, says) => {
      const { code, err } = await told([right, wrong]);
      expect(err).toContain(says);
      expect(err).toMatch(/^error: The binding of lock does not fit its specification:\n {2}/);
      expect(code).toBe(151);
    },
  );
});

test('conform reports all mistakes in a binding together, without duplicates', async () => {
  const { err } = await told(
    ['waiting: (s)', 'waitng: (s)'],
    ["name: 'Take'", "name: 'Tkae'"],
    [RELEASE, "name: 'Release', parameters: []"],
  );
  expect(
    err
      .trimEnd()
      .split('\n')
      .slice(1)
      .map((line) => /\w+\.\w+(?=:| )/.exec(line.replace(/^ *\S+: /, ''))?.[0]),
  ).toEqual(['variables.waitng', 'actions.Take', 'actions.Release']);
});

test('`conform` reports that code and specification disagree if the code takes an action that is missing from Next', async () => {
  folder.write({
    'Short.tla': files['Lock.tla']
      .replace('MODULE Lock', 'MODULE Short')
      .replace(' \\/ Release(c)', ''),
  });
  const { code, err } = await told(["spec: 'Lock.tla'", "spec: 'Short.tla'"]);
  expect([code, err]).toEqual([EXIT.divergence, '']);
});

test('`conform` explains that it does not support an action whose parameter ranges over a set that depends on the state', async () => {
  const spec = files['Lock.tla']
    .replace('MODULE Lock', 'MODULE Inner')
    .replace('\\/ Take(c)', '')
    .replace('Next ==', 'Next == (\\E w \\in waiting : Take(w)) \\/');
  folder.write({ 'Inner.tla': spec });
  const { err } = await told(["spec: 'Lock.tla'", "spec: 'Inner.tla'"]);
  expect(err).toMatch(/actions\.Take: .*a set that depends on the state/);
});

test('`conform` only warns of harmless mistakes in the mapping from code to specification', async () => {
  const never = 'Object.keys(code).map((type) => ({ type, c }))';
  const { code, err } = await told(
    [never, `[...${never}, { type: 'Steal', c }]`],
    ['code[a.type](s, a.c)', 'code[a.type]?.(s, a.c)'],
  );
  expect(err).toContain(
    "Warning: actions.Steal is missing: it must map the code's action Steal to steps of the specification",
  );
  expect(code).toBe(EXIT.ok);
});

test.each([
  ['source:', 'sourse:', 'sourse is not part of a binding; did you mean source?'],
  ['variables:', 'propertes: {}, variables:', 'propertes is not part of a refinement'],
])('a misspelled part is an error, because it would never run (%s)', async (right, wrong, says) => {
  expect(await told([right, wrong])).toEqual({ code: 151, err: expect.stringContaining(says) });
});

test('if the mapping from code to specification is exported as a plain object, `conform` says to wrap it in anyBinding(...)', async () => {
  expect(await told(['lock = anyBinding({', 'lock = ({'])).toMatchObject({
    code: EXIT.usage,
    err: expect.stringContaining('lock must be wrapped in anyBinding(...)'),
  });
});

describe('a choice from a state-dependent set inside an action', () => {
  const changes = [
    ["spec: 'Lock.tla'", "spec: 'Choice.tla'"],
    ["name: 'Take', parameters: [t.model(a.c)]", "name: 'Grant', parameters: []"],
  ] as const;
  beforeAll(() => {
    const spec = files['Lock.tla']
      .replace('MODULE Lock', 'MODULE Choice')
      .replace('\\/ Take(c)', '')
      .replace('Next ==', 'Grant == \\E c \\in waiting : Take(c)\nNext == Grant \\/');
    folder.write({ 'Choice.tla': spec });
  });

  test('`conform` passes if code and specification can both grant a lock to any waiting client', async () => {
    expect(await told(...changes)).toEqual({ code: 0, err: '' });
  });

  test('`conform` fails if the specification grants a lock to any waiting client, but the code only to the first', async () => {
    const firstOnly =
      "a.type === 'Take' && a.c !== s.waiting[0] ? undefined : code[a.type](s, a.c)";
    expect(await told(...changes, ['code[a.type](s, a.c)', firstOnly])).toEqual({
      code: EXIT.divergence,
      err: '',
    });
  });
});
