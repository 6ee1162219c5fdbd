/**
 * Replay in a user's project, as a command and in tests. The project is the one that
 * `lockstep init --example replay` writes.
 */
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import type { AnyBinding } from '../../../conformance/index.ts';
import {
  expectRefusal,
  expectReplay,
  replayTests,
} from '../../../conformance/workflows/vitest/index.ts';
import { Folder } from './support.ts';

let folder: Folder;
beforeEach(async () => {
  folder = new Folder();
  await folder.run(['init', '--example', 'replay']);
  vi.spyOn(process, 'cwd').mockReturnValue(folder.path);
});
afterEach(() => {
  vi.restoreAllMocks();
  folder.remove();
});

const TWICE = 'traces/broken/twice.out';
const BUG = 'spec/Election_twice_bug.cfg';
/** The beginning of a file of `-dumpTrace dot`, which cannot be replayed. */
const DOT = 'digraph MyGraph {\n}\n';
const GUARD = 'if (e.votedFor[server] !== undefined) return undefined;';
const REFUSAL = {
  stateNumber: 6,
  step: 'Vote(s1, s2)',
  specGuard: { file: 'spec/Election.tla', line: 23, text: 'votedFor[s] = Nobody' },
  codeGuard: { file: 'src/election.ts', line: 9, text: GUARD },
};

function change(path: string, before: string | RegExp, after: string, to: string = path): void {
  const text = folder.read(path);
  expect(text.replace(before, after)).not.toBe(text);
  folder.write({ [to]: text.replace(before, after) });
}

async function binding(): Promise<AnyBinding> {
  return (await import(join(folder.path, 'binding.ts'))).election;
}

/**
 * Runs the tests that `replayTests` defines.
 * @returns each name, with `passed`, `skipped` or the message of its error
 */
async function outcomes(path: string): Promise<Readonly<Record<string, string>>> {
  const found: [string, () => Promise<string>][] = [];
  const define: Parameters<typeof replayTests>[0] = (name, { skip }, body) =>
    found.push([
      name,
      async () => (skip === true ? 'skipped' : body().then(() => 'passed', String)),
    ]);
  replayTests(define, await binding(), path);
  return Object.fromEntries(
    await Promise.all(found.map(async ([name, run]) => [name, await run()])),
  );
}

/** Writes a behaviour of the specification with other servers, and returns its folder. */
async function behaviourWith(servers: string, config: string): Promise<string> {
  change('spec/Election.cfg', '{s1, s2, s3}', servers, config);
  await folder.run([
    'check',
    'spec/Election.tla',
    '--config',
    config,
    '--runs',
    '1',
    '--seed',
    '1',
    '--trace-out',
    'made',
  ]);
  return 'made';
}

describe('replayTests', () => {
  test('the Vitest helper `replayTests` defines one test for each trace file in a folder', async () => {
    expect(await outcomes('traces/good')).toEqual(
      Object.fromEntries([0, 1, 2].map((i) => [`traces/good/walk_0_${i}`, 'passed'])),
    );
  });

  test('if a guard is deleted from the code, replay fails and names the lines in the specification and in the code', async () => {
    change('src/election.ts', GUARD, '');
    const message = (await outcomes('traces/good'))['traces/good/walk_0_0'];
    expect(message).toContain(
      'the code takes Vote(s2, s1) here, the specification does not; this is state 2 of the trace (line 9)',
    );
    expect(message).toContain('spec/Election.tla:23: votedFor[s] = Nobody\n');
    expect(message).toContain('code: src/election.ts:8\n');
  });

  test("a failed replay still gives source lines if the code's state cannot be converted to TLA+ values", async () => {
    change(
      'src/election.ts',
      GUARD,
      "if (e.votedFor[server] !== undefined) return { ...e, leaders: ['x'] };",
    );
    change(
      'binding.ts',
      'e.leaders.map(t.model)',
      "e.leaders.map((s) => (s === 'x' ? t.int(Number(s)) : t.model(s)))",
    );
    expect((await outcomes('traces/good'))['traces/good/walk_0_0']).toMatch(
      /Election\.tla:23: votedFor[\s\S]*code: binding\.ts:28\n/,
    );
  });

  test('if a guard in the code is too strict, the failed replay quotes that guard', async () => {
    change(
      'src/election.ts',
      '2 * votes.length <= e.servers.length',
      'votes.length < e.servers.length',
    );
    expect((await outcomes('traces/good'))['traces/good/walk_0_0']).toContain(
      'src/election.ts:16: if (votes.length < e.servers.length) return undefined;',
    );
  });

  test('replayTests defines a failing test for an empty trace folder and for each trace file that cannot be parsed', async () => {
    folder.write({
      'empty/.gitkeep': '',
      'traces/good/notes.md': '# Notes\n',
      'traces/good/cut.itf.json': '{"vars": [',
    });
    folder.write({ 'traces/good/all.dot': DOT });
    expect(await outcomes('empty')).toEqual({
      empty: expect.stringContaining('There is no trace in the folder empty'),
    });
    expect(await outcomes('none')).toEqual({ none: expect.stringContaining('cannot be read') });
    const found = Object.entries(await outcomes('traces/good')).filter(
      ([, outcome]) => outcome !== 'passed',
    );
    expect(found).toEqual([
      ['traces/good/cut.itf.json', expect.stringContaining('cut.itf.json:1:')],
      [expect.stringContaining('all.dot is left out'), expect.stringContaining('-dumpTrace json')],
      [expect.stringContaining('notes.md is left out'), 'skipped'],
    ]);
  });
});

describe('a counterexample', () => {
  test('asserting that the code rejects a trace in which a server votes twice succeeds, and returns the rejected step', async () => {
    expect(await expectRefusal(await binding(), TWICE, { config: BUG })).toMatchObject({
      ...REFUSAL,
      line: 23,
    });
    expect(folder.read('test/counterexample.test.ts')).toContain(
      `stateNumber: 6,\n    step: '${REFUSAL.step}'`,
    );
  });

  test.each([{}, { model: 'default', stateNumber: 6 }])(
    'a test can assert that the code rejects an invalid trace without naming the .cfg file that produced the trace (options %j)',
    async (options) => {
      expect(await expectRefusal(await binding(), TWICE, options)).toMatchObject(REFUSAL);
    },
  );

  test.each([
    ['no action', /<\w+\(.*>/g, '<Action line 1, col 1 to line 1, col 2 of module M>'],
    ['no parameter', /\(s\d(,s\d)?\) line/g, ' line'],
  ])(
    'a test can assert that the code rejects an invalid trace even if the trace omits action names or parameters (%s)',
    async (_, before, after) => {
      change(TWICE, before, after);
      expect(await expectRefusal(await binding(), TWICE)).toMatchObject(REFUSAL);
    },
  );

  test('a test can assert that the code rejects a trace that was generated by adding a buggy action to the specification', async () => {
    change(
      'spec/ElectionBug.tla',
      /^====/m,
      'Loose == Next \\/ \\E s, c \\in Server : VoteAgain(s, c)\n====',
    );
    change(BUG, /NEXT Next([\s\S]*) {4}Vote <- VoteAgain\n/, 'NEXT Loose$1');
    expect(await expectRefusal(await binding(), TWICE, { config: BUG })).toMatchObject(REFUSAL);
  });

  test('if a multi-line `if` statement in the code rejects a step of a replayed trace, the result quotes the whole statement', async () => {
    const block =
      "// return early\n  const word = 'return )';\n  if (\n    e.votedFor[server] !== undefined && word\n  ) {\n    return undefined;\n  }";
    change('src/election.ts', GUARD, block);
    const { codeGuard } = await expectRefusal(await binding(), TWICE);
    expect(codeGuard).toMatchObject({
      line: 11,
      text: 'if (e.votedFor[server] !== undefined && word) { return undefined; }',
    });
  });

  test('if a replayed step is rejected by a condition in the binding file, the result does not blame a guard in the implementation', async () => {
    change('src/election.ts', GUARD, '');
    change(
      'binding.ts',
      'Vote(e, a.s, a.c)',
      '[Vote(e, a.s, a.c)].find(() => e.votedFor[a.s] === undefined)',
    );
    expect(await expectRefusal(await binding(), TWICE)).toMatchObject({
      ...REFUSAL,
      codeGuard: undefined,
    });
  });

  test('if a replayed step violates a guard inside a TLA+ helper operator, the result also gives the line that calls the operator', async () => {
    change(
      'spec/Election.tla',
      /Vote\(s, c\) ==\n.*/,
      'Free(s) == s \\in Server /\\ votedFor[s] = Nobody\nVote(s, c) ==\n    /\\ Free(s)',
    );
    expect((await expectRefusal(await binding(), TWICE)).specGuard).toMatchObject({
      line: 22,
      usedAt: 'spec/Election.tla:24',
    });
  });

  test('an assertion that the code rejects a trace fails if the code accepts every step of that trace', async () => {
    const right = await binding();
    await expect(expectRefusal(right, 'traces/good/walk_0_0')).rejects.toThrow(
      'was not refused: the code takes all its 4 steps',
    );
    await expect(expectReplay(right, TWICE)).rejects.toThrow(
      'Specification and code both reject Vote(s1, s2) in state 5',
    );
    change('src/election.ts', GUARD, '', 'src/wrong.ts');
    change('binding.ts', "'./src/election.ts'", "'./src/wrong.ts'", 'wrong.ts');
    const wrong: AnyBinding = (await import(join(folder.path, 'wrong.ts'))).election;
    await expect(expectRefusal(wrong, TWICE, { config: BUG })).rejects.toThrow(
      'The code takes Vote(s1, s1) here, the specification does not',
    );
  });

  test.each([[['replay', TWICE]], [['conform', '--mode', 'replay', '--traces', TWICE]]])(
    'replaying a trace in which a server votes twice prints the guard that forbids the second vote (command %j)',
    async (argv) => {
      const { code, out } = await folder.run([...argv, '--config', BUG]);
      expect(code).toBe(20);
      expect(out).toContain(
        `\n  spec: spec/Election.tla:23: votedFor[s] = Nobody is false\n  code: src/election.ts:9: ${GUARD}\n`,
      );
      const [{ traces }] = JSON.parse(
        (await folder.run([...argv, '--config', BUG, '--json'])).out,
      ).models;
      expect(traces).toMatchObject([
        {
          stateNumber: 6,
          line: 23,
          failure: { state: 5, specGuard: REFUSAL.specGuard, codeGuard: REFUSAL.codeGuard },
        },
      ]);
    },
  );
});

describe('the model of a trace', () => {
  test("replay finds the .cfg file that fits a trace among those in the specification's folder", async () => {
    const { traces } = await expectReplay(await binding(), [
      await behaviourWith('{s1, s2}', 'spec/Two.cfg'),
      'traces/good/walk_0_0',
    ]);
    expect(traces.map(({ model }) => model)).toEqual(['election/Two.cfg', 'election/default']);
  });

  test('`replay` suggests --config if a trace was generated with constants that no known .cfg file has', async () => {
    const made = await behaviourWith('{s1, s2}', 'elsewhere/Two.cfg');
    const { code, out } = await folder.run(['replay', made]);
    expect(code).toBe(20);
    expect(out).toMatch(
      /state 1 of the trace \(line \d+, ITF index 0\) is not an initial state\n.*Server = \{s1, s2, s3\}.*--config/,
    );
    expect((await folder.run(['replay', made, '--config', 'elsewhere/Two.cfg'])).code).toBe(0);
  });

  test('if a trace names an unknown server, the replay error shows the configured set of servers and suggests --config', async () => {
    change('traces/good/walk_0_0', /s3/g, 's7');
    const { code, err } = await folder.run(['replay', 'traces/good/walk_0_0']);
    expect(code).toBe(1);
    expect(err).toMatch(
      /s7 is not a model value of this model: election\/default has Server = \{s1, s2, s3\}\. .*--config/,
    );
  });

  test('if `replay` fails because a trace uses the constants of another .cfg file, it suggests passing that file with --config', async () => {
    const made = await behaviourWith('{s1, s2}', 'spec/Two_bug.cfg');
    expect(await folder.run(['replay', made])).toMatchObject({
      code: 20,
      out: expect.stringContaining('add --config spec/Two_bug.cfg'),
    });
  });

  test('if two .cfg files have the constants that a trace uses, `replay` checks the code under both', async () => {
    // The code ignores the new constant, which only matters in the second model.
    change(
      'spec/Election.tla',
      /CONSTANTS([\s\S]*)Win\(c\) ==/,
      'CONSTANTS Open,$1Win(c) ==\n    /\\ Open',
    );
    change('spec/Election.cfg', 'CONSTANTS', 'CONSTANTS Open = FALSE', 'spec/Closed.cfg');
    change('spec/Election.cfg', 'CONSTANTS', 'CONSTANTS Open = TRUE');
    change(
      'binding.ts',
      "size: 'default' }",
      "size: 'default' }, { name: 'closed', config: 'Closed.cfg', size: 'large' }",
    );
    change('traces/good/walk_0_0', /\\\* <Win[^<]*?\n\n\n/, '', 'short');
    expect((await folder.run(['replay', 'short', '--model', 'default'])).code).toBe(0);
    expect(await folder.run(['replay', 'short'])).toMatchObject({
      code: 20,
      out: expect.stringMatching(/short: the code takes Win\(s1\).*\nModel +election\/closed\n/s),
    });
  });
});

describe('the command', () => {
  test('`replay` exits with code 21 instead of passing if the trace folder also contains a .dot state graph, which it cannot replay', async () => {
    folder.write({ 'traces/good/all.dot': DOT });
    const { code, out } = await folder.run(['replay', './binding.ts', 'traces/good', '--json']);
    expect(code).toBe(21);
    expect(JSON.parse(out)).toMatchObject({
      verdict: 'incomplete',
      leftOut: [{ path: 'traces/good/all.dot', holdsTrace: true }],
    });
  });

  test('given no trace files, `replay` generates random traces and prints the seed that repeats them', async () => {
    const { code, out } = await folder.run(['replay', '--runs', '5', '--trace-out', 'new']);
    expect(code).toBe(0);
    expect(out).toMatch(
      /5 traces from embedded \S+ \(seed (\d+)\).*\nRepeat +lockstep replay --runs 5 --trace-out new --seed \1\n/s,
    );
    expect((await expectReplay(await binding(), 'new')).traces).toHaveLength(5);
    expect((await folder.run(['replay', '--trace-out', 'new'])).err).toContain('new is not empty');
    expect(
      (await folder.run(['replay', '--config', BUG, '--seed', '1', '--trace-out', 'bad'])).out,
    ).toContain('both reject Vote(');
  });

  test.each([
    [['traces/good', '--engine', 'tlc'], '--engine is for generating traces'],
    [['raf', 'traces/good'], 'raf is neither a file or folder of traces nor one of the protocols'],
    [['traces/good', '--config', 'none.cfg'], 'none.cfg cannot be read'],
    [['traces/good', '--config', BUG, '--model', 'default'], 'cannot be used with'],
    [['all', 'traces/good'], 'No specification here has the variables of the trace'],
  ])('replay rejects the invalid arguments %j as a usage error', async (argv, message) => {
    expect(await folder.run(['replay', ...argv])).toMatchObject({
      code: 1,
      err: expect.stringContaining(message),
    });
  });
});
