/** `lockstep conform` with several models gives the same output in parallel and in sequence. */

import { existsSync } from 'node:fs';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { unwrapped } from '../../unwrapped.ts';
import { Folder, type Ran, type Surroundings } from './support.ts';

let folder: Folder;
beforeEach(() => {
  folder = new Folder();
});
afterEach(() => folder.remove());

const SPEC = `---- MODULE Count ----
EXTENDS Integers
CONSTANT Max
VARIABLE n
Init == n = 0
Up == n < Max /\\ n' = n + 1
Down == n > 0 /\\ n' = n - 1
Next == Up \\/ Down
====
`;

/** Bindings with one model each. `what` plants a mistake. */
const BINDINGS = `const one = (protocol, config, what = {}) => {
  const binding = {
    protocol, spec: 'Count.tla', models: [{ name: 'm', config, size: 'default' }],
    code: (constant, max = constant('Max')) => ({
      init: () => [{ n: 0 }],
      actions: what.actions ?? (() => [{ type: 'Up' }, { type: 'Down' }]),
      next: (s, a) => {
        if (a.type === 'Up') return s.n < max ? { n: s.n + 1 } : undefined;
        return s.n > 0 ? { n: s.n === what.wrong ? 0 : s.n - 1 } : undefined;
      },
    }),
    refinement: (t) => ({
      variables: { n: (s) => t.int(s.n), ...what.variables },
      actions: { Up: () => [{ name: 'Up', parameters: [] }], Down: () => [{ name: 'Down', parameters: [] }] },
    }),
    source: (name) => ({ file: 'code.mjs', name }),
  };
  return { ...binding, open: (use) => use(binding) };
};
const short = (name, what) => one(name, 'Short.cfg', what);
`;

function write(list: string): void {
  folder.write({
    'Count.tla': SPEC,
    'Short.cfg': 'CONSTANT Max = 4\nINIT Init\nNEXT Next\n',
    'Long.cfg': 'CONSTANT Max = 500\nINIT Init\nNEXT Next\n',
    'Endless.cfg': 'CONSTANT Max = 2000000\nINIT Init\nNEXT Next\n',
    'manifest.json':
      '{ "models": [{ "config": "Long.cfg", "distinct": 501 }, { "config": "Short.cfg", "distinct": 5 }] }',
    [`b${runs}.mjs`]: `${BINDINGS}export const bindings = [${list}];\n`,
  });
}

/** Each run uses a new file name, because Node caches loaded modules. */
let runs = 0;

async function conform(list: string, argv: readonly string[], around?: Surroundings): Promise<Ran> {
  runs += 1;
  write(list);
  return folder.run(['conform', `b${runs}.mjs`, ...argv], around);
}

/** The output without timings and the commands, which name the file. */
function said({ out }: Ran): string {
  return out.replace(/\d+\.\d+ s/g, 'T').replace(/^(Repeat|To check) .*$/gm, '');
}

describe('several models', () => {
  test('conform reports models in the order in which the binding file lists them, with one worker or several', async () => {
    const list = "short('a'), one('b', 'Long.cfg'), short('c')";
    const one = await conform(list, ['--workers', '1']);
    const two = await conform(list, ['--workers', '2']);
    const all = await conform(list, ['--json']);
    expect([one.code, two.code, all.code]).toEqual([0, 0, 0]);
    expect(said(two)).toBe(said(one));
    const document: { readonly models: readonly unknown[] } = JSON.parse(all.out);
    expect(document.models).toMatchObject([
      { name: 'a/m', states: 5, actions: { Up: 4, Down: 4 } },
      { name: 'b/m', states: 501 },
      { name: 'c/m', states: 5 },
    ]);
  });

  test("if the code diverges in two models, conform reports both and writes the first one's trace to --trace-out", async () => {
    const list = "short('a', { wrong: 4 }), short('b'), short('c', { wrong: 3 })";
    const { code, out } = await conform(list, [
      '--workers',
      '3',
      '--trace-out',
      'd.itf.json',
      '--json',
    ]);
    expect(code).toBe(20);
    const document: {
      readonly message: string;
      readonly models: readonly {
        readonly verdict: string;
        readonly divergence?: { readonly trace: string; readonly replay: string };
      }[];
    } = JSON.parse(out);
    expect(document.models.map((m) => m.verdict)).toEqual(['divergent', 'identical', 'divergent']);
    expect(document.message).toMatch(/^a\/m: /);
    expect(document.models[0]?.divergence).toMatchObject({
      trace: 'd.itf.json',
      replay: `lockstep conform b${runs}.mjs --model a/m --mode replay --traces d.itf.json`,
    });
    const other = document.models[2]?.divergence?.trace ?? '';
    expect(existsSync(other)).toBe(true);
    const again = await folder.run([
      'conform',
      `b${runs}.mjs`,
      '--model',
      'c/m',
      '--mode',
      'replay',
      '--traces',
      other,
    ]);
    expect(again.code).toBe(20);
    new Folder(other.replace(/\/[^/]*$/, '')).remove();
  });

  test.each<[string, string, number, RegExp]>([
    [
      'whose binding is invalid',
      "short('a'), short('b', { variables: { m: () => 0 } }), one('c', 'Gone.cfg')",
      151,
      /binding of b does not fit .*\n +variables\.m: /,
    ],
    [
      'whose configuration is missing',
      "short('a'), one('b', 'Gone.cfg'), short('c', { variables: { m: () => 0 } })",
      1,
      /Gone\.cfg cannot be read/,
    ],
    [
      'whose code fails',
      "one('a', 'Long.cfg'), short('b', { actions: () => { throw new TypeError('no luck'); } })",
      151,
      /raised an error: no luck \(at b\d+\.mjs:\d+\)/,
    ],
    [
      'whose thread ends',
      "short('a', { actions: () => process.exit(0) }), short('b')",
      1,
      /a\/m was not compared, because the thread exited with code 0/,
    ],
  ])(
    "if one of several parallel models cannot be run, `conform` prints that model's error (a model %s)",
    async (_, list, code, message) => {
      const ran = await conform(list, ['--workers', '3']);
      expect(ran).toMatchObject({ code, out: '', err: expect.stringMatching(message) });
    },
  );

  test('an interrupt stops all running models and reports them as incomplete', async () => {
    let asked = 0;
    const interrupted = (): boolean => ++asked > 30;
    const { code, out, setOutputOnAbort } = await conform(
      "one('a', 'Endless.cfg'), one('b', 'Endless.cfg'), short('c')",
      // An explicit limit replaces the default limit for infinite state spaces.
      ['--workers', '2', '--json', '--max-states', '1000000000'],
      { interrupted },
    );
    expect(code).toBe(21);
    expect(JSON.parse(out)).toMatchObject({
      verdict: 'incomplete',
      models: [{ message: 'interrupted' }, { message: 'interrupted' }],
    });
    expect(JSON.parse(setOutputOnAbort?.stdout ?? '')).toMatchObject({ verdict: 'incomplete' });
  });

  test('the progress line on a terminal lists the running models', async () => {
    const { err } = await conform("short('a'), short('b'), short('c')", ['--workers', '2'], {
      live: true,
    });
    expect(err).toContain('\r\u001b[2K0 of 3 models done · a/m starts · 0.');
    expect(err.endsWith('\r\u001b[2K')).toBe(true);
  });
});

describe('a binding that maps one code step to several specification steps', () => {
  /**
   * A binding that counts up by two. `claim` is the list of specification steps that it maps this
   * step to.
   */
  const twice = (claim: string): string => `(() => {
    const up = { name: 'Up', parameters: [] };
    const binding = {
      protocol: 'a', part: 'step', relation: 'refines', spec: 'Count.tla', models: [{ name: 'm', config: 'Short.cfg', size: 'default' }],
      accept: { skippable: ['Jump'], untaken: ['Down'] },
      code: () => ({
        init: () => [{ n: 0 }],
        actions: () => [{ type: 'Jump', by: 2 }, { type: 'Stay' }],
        next: (s, a) => (a.type === 'Stay' ? s : s.n < 4 ? { n: s.n + 2 } : undefined),
      }),
      refinement: (t) => ({ variables: { n: (s) => t.int(s.n) }, actions: { Jump: (a, from) => ${claim}, Stay: () => [] }, owed: () => [] }),
      source: (name) => ({ file: 'code.mjs', name }),
    };
    return { ...binding, open: (use) => use(binding) };
  })()`;

  test('`conform` prints "refines" instead of "identical" if one step of the code stands for two steps of the specification', async () => {
    const list = `short('a'), ${twice('[up, up]')}`;
    const { code, out } = await conform(list, ['--workers', '1', '--verbose']);
    expect(code).toBe(0);
    expect(out).toContain('a/m       identical       5            8      5');
    expect(out).toContain('a/step/m  refines         3            5      3');
    expect(out).toMatch(
      /steps of the specification in one step of the code {2}a\/step\/m\n\(none\) +3\nUp; Up +2\n/,
    );
    for (const part of [
      'Bounds a/m: Max = 4 a/step/m: Max = 4',
      'Compared a/m: all 5 reachable states and 8 transitions',
      'a/step/m: all 3 reachable states and 5 transitions; every step of the code is a sequence',
      'Accepted that the code never skips Jump',
      'REFINES Checked every state within these bounds',
    ])
      expect(unwrapped(out)).toContain(part);
    const { out: json } = await folder.run([
      'conform',
      `b${runs}.mjs`,
      '--model',
      'a/step/m',
      '--json',
    ]);
    const sequences = [
      { steps: [], count: 3 },
      { steps: ['Up', 'Up'], count: 2 },
    ];
    expect(JSON.parse(json)).toMatchObject({
      verdict: 'identical',
      models: [
        {
          name: 'a/step/m',
          relation: 'refines',
          verdict: 'identical',
          actions: { Jump: 2, Stay: 3 },
          sequences,
        },
      ],
    });
  });

  test('`conform` fails if a code step that adds 2 is mapped to a single specification step that adds 1', async () => {
    const list = `short('a'), ${twice('from.n === 2 ? [up] : [up, up]')}`;
    const { code, out } = await conform(list, ['--workers', '1', '--trace-out', 'd.itf.json']);
    expect(code).toBe(20);
    expect(out).toContain(
      "The code's Jump(2) is bound to Up: the specification can take it, but reaches another state.",
    );
    expect(out).toContain('  1  Jump(2) = Up; Up\n     n: 0 -> 2\n');
    expect(out).toContain(
      `replay: lockstep conform b${runs}.mjs --model a/step/m --mode replay --traces d.itf.json\n`,
    );
    expect(out.trimEnd().split('\n').at(-1)).toMatch(/^DIVERGENT {2}The code's Jump/);
    const again = await folder.run([
      'conform',
      `b${runs}.mjs`,
      '--model',
      'a/step/m',
      '--mode',
      'replay',
      '--traces',
      'd.itf.json',
    ]);
    expect(again).toMatchObject({
      code: 20,
      out: expect.stringContaining("The code's Jump(2) is bound to Up"),
    });
  });

  test('a trace that merges two specification steps into one replays only against an implementation that also merges those steps', async () => {
    const trace = (...states: readonly number[]): string =>
      JSON.stringify({ vars: ['n'], states: states.map((n) => ({ n })) });
    await conform(`short('a'), ${twice('[up, up]')}`, ['--workers', '1']);
    folder.write({ 'one.itf.json': trace(0, 1, 2), 'two.itf.json': trace(0, 2) });
    const run = (...argv: readonly string[]): Promise<Ran> =>
      folder.run(['conform', `b${runs}.mjs`, '--mode', 'replay', ...argv]);
    expect((await run('--traces', 'one.itf.json')).code).toBe(0);
    expect((await run('--traces', 'two.itf.json')).code).toBe(20);
    const named = await run('--traces', 'two.itf.json', '--model', 'a/step/m');
    expect(named.code).toBe(0);
    expect(named.out).toContain('1 trace, 1 step; every step of the code is a sequence of steps');
  });
});

describe('many models', () => {
  test("after comparing five models, `conform` ends with their total state count instead of listing each model's constants", async () => {
    const { code, out } = await conform(
      ['a', 'b', 'c', 'd', 'e'].map((name) => `short('${name}')`).join(', '),
      ['--workers', '1'],
    );
    expect(code).toBe(0);
    expect(unwrapped(out)).toContain('e (1 model): all 25 reachable states and 40 transitions');
    expect(unwrapped(out)).toContain('Bounds --verbose lists them for each model, and --model a/m');
  });
});
