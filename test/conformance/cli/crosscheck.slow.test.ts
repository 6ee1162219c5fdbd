import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { TlaError } from '../../../conformance/checker/published.ts';
import type { EngineName, Question } from '../../../conformance/engines/engine.ts';
import { EngineFailure } from '../../../conformance/engines/engine.ts';
import type { Opened } from '../../../conformance/engines/launch/open.ts';
import { modelsNamed } from '../../../conformance/workflows/crosscheck/models.ts';
import { folders } from '../../../scripts/models/manifest.ts';
import { unwrapped } from '../../unwrapped.ts';
import { fake, violation, type Words } from '../workflows/crosscheck/fakes.ts';
import { Folder, type Ran, spec } from './support.ts';

/** Opens the fake engines that the current test has installed. */
const machine = vi.hoisted(() => ({
  open: (_: EngineName): Opened => ({ why: 'no test has put it there' }),
}));
vi.mock('../../../conformance/engines/launch/open.ts', () => ({
  openEngine: async (name: EngineName) => machine.open(name),
}));

let folder: Folder;
beforeEach(() => {
  folder = new Folder();
  folder.write(spec('S', "Init == x = 0\nNext == x' = x\n"));
});
afterEach(() => folder.remove());

type Says = Words | ((spec: string) => Words);

/** Installs fake engines with these answers. */
function there(engines: Readonly<Partial<Record<EngineName, Says>>>): void {
  machine.open = (name) => {
    const says = engines[name];
    if (says === undefined) return { why: 'it is not installed' };
    return {
      engine: fake(name, typeof says === 'function' ? (question) => says(question.spec) : says),
    };
  };
}

describe('lockstep crosscheck', () => {
  it('crosscheck passes if the engines agree, and lists the engines that are not installed', async () => {
    there({ embedded: {}, tlc: {} });
    const { code, out, err } = await folder.run(['crosscheck', 'S.tla']);
    expect(code).toBe(0);
    expect(out.split('\n').slice(0, 2)).toEqual([
      'model  result  embedded  distinct  depth    time  tlc  distinct  depth    time',
      'S.tla  agree   ok              40      7  0.50 s  ok         40      7  0.50 s',
    ]);
    expect(unwrapped(out)).toMatch(
      /Compared embedded embedded-1 \(1 of 1 model\) tlc tlc-1 \(1 of 1 model\)\nNot installed apalache\n.*\nTESTED The answers agree on 1 model\./s,
    );
    expect(err).toContain('apalache is not available: it is not installed');
  });

  it('`crosscheck` does not pass if only one model checker is installed, because there is nothing to compare', async () => {
    there({ embedded: {} });
    const { code, out } = await folder.run(['crosscheck', 'S.tla']);
    expect(code).toBe(21);
    expect(unwrapped(out)).toContain(
      'INCOMPLETE Nothing was compared, because there is only one engine, embedded.',
    );
    expect(unwrapped(out)).toContain('Not installed tlc, apalache\nNot shown');
  });

  it('crosscheck names an unsound engine as a possible cause only if no other engine supports its answer', async () => {
    const run = (
      says: Readonly<Record<EngineName, Words>>,
      ...flags: readonly string[]
    ): Promise<Ran> => {
      machine.open = (name) => ({
        engine: {
          ...fake(name, says[name]),
          unsound: name === 'tlc' ? 'this TLC is old' : undefined,
        },
      });
      return folder.run(['crosscheck', 'S.tla', ...flags]);
    };
    const missed = { embedded: violation, tlc: {}, apalache: violation };
    const { code, out, err } = await run(missed);
    expect(code).toBe(20);
    expect(err).toContain('Warning: this TLC is old\n');
    expect(out).toContain('S.tla: a possible cause: this TLC is old\n');
    expect(unwrapped(out)).toContain('tlc tlc-1 (1 of 1 model; this version can miss violations)');
    expect(JSON.parse((await run(missed, '--json')).out).engines.tlc).toEqual({
      version: 'tlc-1',
      unsound: 'this TLC is old',
    });
    const supported = await run({ embedded: {}, tlc: {}, apalache: violation });
    expect(supported.code).toBe(20);
    expect(supported.out).not.toContain('possible cause');
  });

  it("crosscheck fails if the engines' state counts differ, and prints both counts with commands to reproduce them", async () => {
    there({ embedded: {}, tlc: { distinct: 41 } });
    const { code, out } = await folder.run(['crosscheck', 'S.tla']);
    expect(code).toBe(20);
    expect(out).toContain(
      'S.tla: the number of distinct states differs: embedded says 40, tlc says 41\n',
    );
    expect(out).toContain('  lockstep crosscheck S.tla --config S.cfg --engines embedded\n');
    expect(out).toContain('  lockstep crosscheck S.tla --config S.cfg --engines tlc\n');
    expect(unwrapped(out)).toContain('FAILED The engines or the record disagree on 1 of 1 model.');
    const json = await folder.run(['crosscheck', 'S.tla', '--json']);
    expect(json.code).toBe(20);
    expect(JSON.parse(json.out)).toMatchObject({
      verdict: 'disagree',
      engines: {
        embedded: { version: 'embedded-1' },
        tlc: { version: 'tlc-1' },
        apalache: { absent: 'it is not installed' },
      },
      models: [
        {
          name: 'S.tla',
          verdict: 'disagree',
          engines: {
            embedded: { verdict: 'ok', distinct: 40 },
            tlc: { verdict: 'ok', distinct: 41 },
          },
          differences: [{ field: 'distinct', values: { embedded: 40, tlc: 41 } }],
        },
      ],
    });
  });

  it('crosscheck fails if one engine crashes, even if the others agree', async () => {
    const failing = (): Words => {
      throw new EngineFailure('apalache', 'it was killed', 'java.lang.Error\nat Main');
    };
    there({ embedded: {}, tlc: {}, apalache: failing });
    const { code, out } = await folder.run(['crosscheck', 'S.tla']);
    expect(code).toBe(70);
    expect(out).toContain(
      'S.tla: apalache failed: it was killed\n    java.lang.Error\n    at Main\n',
    );
    expect(unwrapped(out)).toContain(
      'ERROR 1 of 1 model were not compared, or an engine failed on them.',
    );
    // A disagreement takes precedence over a crash.
    there({ embedded: {}, tlc: violation, apalache: failing });
    expect((await folder.run(['crosscheck', 'S.tla'])).code).toBe(20);
  });

  it('crosscheck fails if an engine is installed but cannot be started', async () => {
    machine.open = (name) => {
      if (name === 'tlc') throw new EngineFailure('tlc', 'it holds no TLC');
      return name === 'embedded' ? { engine: fake('embedded') } : { why: 'it is not installed' };
    };
    expect(await folder.run(['crosscheck', 'S.tla'])).toMatchObject({
      code: 70,
      err: expect.stringContaining('it holds no TLC'),
    });
  });

  it('`crosscheck` prints the number of steps up to which Apalache checked a model', async () => {
    there({
      embedded: {},
      tlc: {},
      apalache: { bound: 4, generated: undefined, distinct: undefined },
    });
    const { out } = await folder.run(['crosscheck', 'S.tla', '--length', '4']);
    expect(out).toContain('<= 4');
    there({ embedded: violation, apalache: { ...violation, distinct: undefined, depth: 3 } });
    expect((await folder.run(['crosscheck', 'S.tla'])).out).toMatch(
      /S\.tla {2}agree .* safety +3 st\. +0\.50 s\n/,
    );
    expect(unwrapped(out)).toContain('apalache apalache-1 (1 of 1 model within 4 steps)');
    there({
      embedded: {},
      tlc: {},
      apalache: { bound: 4, complete: false, message: 'not looked at: PROPERTY Live' },
    });
    expect((await folder.run(['crosscheck', 'S.tla'])).out).toContain(
      'S.tla: apalache did not check all of it: not looked at: PROPERTY Live',
    );
    there({
      embedded: {},
      tlc: {},
      apalache: { verdict: 'error', error: new TlaError('config', 'no annotation of x') },
    });
    const second = await folder.run(['crosscheck', 'S.tla']);
    expect(second.code).toBe(0);
    expect(second.out).toContain('S.tla: apalache did not run: no annotation of x');
    expect(second.out).toContain('apalache apalache-1 (0 of 1 model within 8 steps)');
  });

  it('after Ctrl-C, `crosscheck` prints the results of the models that it has compared so far', async () => {
    let asked = 0;
    there({
      embedded: {},
      tlc: () => {
        asked++;
        return {};
      },
    });
    folder.write(spec('T', "Init == x = 0\nNext == x' = x\n"));
    const stopped = await folder.run(['crosscheck', 'S.tla', 'T.tla'], {
      interrupted: () => asked === 2,
    });
    expect(stopped.code).toBe(21);
    expect(stopped.out).toMatch(
      /^model .*\nS\.tla {2}agree .*\n\n[\s\S]*Repeat +lockstep crosscheck S\.tla T\.tla\n\nINCOMPLETE +1 of 2 models were not compared/,
    );
    expect(stopped.setOutputOnAbort).toMatchObject({ stderr: '', exitCode: 21 });
    // The two reports are written at different times.
    const linesOf = (text = '') =>
      text
        .replace(/^Time .*/m, '')
        .split('\n')
        .slice(0, -2);
    expect(linesOf(stopped.setOutputOnAbort?.stdout)).toEqual(linesOf(stopped.out));
    const json = await folder.run(['crosscheck', 'S.tla', 'T.tla', '--json'], {
      interrupted: () => asked === 4,
    });
    expect(JSON.parse(json.setOutputOnAbort?.stdout ?? '')).toMatchObject({
      verdict: 'incomplete',
      models: [{ name: 'S.tla', verdict: 'agree' }],
      planned: 2,
    });
  });

  it('`crosscheck` does not pass if --engines names a model checker that is unknown or not installed', async () => {
    there({ embedded: {}, tlc: {} });
    const both = ['crosscheck', 'S.tla', '--engines'];
    expect((await folder.run([...both, 'embedded,tlc'])).code).toBe(0);
    expect((await folder.run([...both, 'embedded,tlc,apalache'])).code).toBe(21);
    expect(await folder.run([...both, 'spin'])).toMatchObject({
      code: 1,
      err: expect.stringContaining('not "spin"'),
    });
  });

  it("crosscheck fails if the engines' state count differs from the count in manifest.json", async () => {
    const model = { name: 's', config: 'S.cfg', distinct: 39, size: 'small' };
    folder.write({ 'manifest.json': JSON.stringify({ models: [model] }) });
    there({ embedded: {}, tlc: {} });
    const { code, out } = await folder.run(['crosscheck', 'S.tla']);
    expect(code).toBe(20);
    expect(out).toContain(
      'the number of distinct states differs: embedded says 40, tlc says 40, the record says 39',
    );
  });

  it("`crosscheck S.tla` passes Apalache the feature flags that the folder's manifest.json lists", async () => {
    const run = { name: 'a', module: 'AP', args: { features: ['no-rows'] } };
    folder.write({ 'manifest.json': JSON.stringify({ models: [], apalache: [run] }) });
    const asked: (readonly string[] | undefined)[] = [];
    machine.open = (name) => ({
      engine: fake(name, (question) => {
        asked.push(question.byName?.features);
        return {};
      }),
    });
    await folder.run(['crosscheck', 'S.tla', '--engines', 'apalache']);
    folder.write({ 'manifest.json': JSON.stringify({ models: [] }) });
    await folder.run(['crosscheck', 'S.tla', '--engines', 'apalache']);
    expect(asked).toEqual([['no-rows'], undefined]);
  });

  it('crosscheck selects models from manifest.json by protocol, --size and --shard', async () => {
    const asked: string[] = [];
    there({
      embedded: (path) => {
        asked.push(path);
        return {};
      },
    });
    const names = async (...argv: readonly string[]): Promise<readonly string[]> => {
      const { out } = await folder.run(['crosscheck', ...argv, '--json']);
      const { models }: { readonly models: readonly { readonly name: string }[] } = JSON.parse(out);
      return models.map(({ name }) => name);
    };
    const usual = await names('paxos');
    expect(usual).toEqual(
      expect.arrayContaining(['paxos/small', 'paxos/default', 'paxos/Agreement_bug']),
    );
    expect(usual).not.toContain('paxos/large');
    expect(
      asked.every((path) =>
        /spec[/\\]paxos[/\\]MC(Paxos|DuellingProposers|UnrolledDuel)(Bug|Deep)?\.tla$/.test(path),
      ),
    ).toBe(true);
    expect(await names('paxos', '--size', 'large')).toEqual(['paxos/large', 'paxos/refinement']);
    const shards = [await names('paxos', '--shard', '1/2'), await names('paxos', '--shard', '2/2')];
    expect(shards.flat().toSorted()).toEqual(usual.toSorted());
    expect(await folder.run(['crosscheck', 'S.tla', '--shard', '2/2'])).toMatchObject({
      code: 1,
      err: expect.stringContaining('is empty'),
    });
    // The command writes its partial report again after each model, which is slow for hundreds of
    // instant answers.
    const all = modelsNamed(folder.path, ['all'], { size: 'all' }).map(({ name }) => name);
    expect(new Set(all.map((name) => name.split('/')[0]))).toEqual(new Set(folders));
    // Models for random walks are too large to search.
    expect(all.some((name) => /walks$/.test(name))).toBe(false);
    expect((await names('all', '--shard', '1/10')).length).toBeGreaterThan(10);
  });

  it('`crosscheck` fails if Apalache finds no violation in a run for which manifest.json expects a violation', async () => {
    const asked: Question[] = [];
    const lying =
      (lie: boolean) =>
      (question: Question): Words => {
        asked.push(question);
        const { byName, maxDepth } = question;
        if (byName?.inv === undefined)
          return { verdict: 'error', error: new TlaError('config', 'no type of s1') };
        const violated = byName.init === 'WithoutBeginTogether' && !lie;
        return violated
          ? { ...violation, property: byName.inv[0], states: 2 }
          : { bound: maxDepth ?? 0, depth: 1 };
      };
    const runs = ['crosscheck', 'raft', '--size', 'small', '--json'];
    const namesOf = ({ out }: { readonly out: string }): readonly (readonly [string, string])[] => {
      const {
        models,
      }: { readonly models: readonly { readonly name: string; readonly verdict: string }[] } =
        JSON.parse(out);
      return models
        .filter(({ name }) => name.includes('/apalache/'))
        .map(({ name, verdict }) => [name, verdict]);
    };
    machine.open = (name) =>
      name === 'apalache' ? { engine: fake(name, lying(false)) } : { why: 'it is not installed' };
    const honest = await folder.run(runs);
    expect(namesOf(honest)).toEqual(
      ['core', 'core_first', 'core_implies', 'core_step_bug'].map((name) => [
        `raft/apalache/${name}`,
        'agree',
      ]),
    );
    // The manifest says that its models are too slow for Apalache.
    expect(asked.filter(({ byName }) => byName?.inv === undefined)).toEqual([]);
    expect(asked.find(({ byName }) => byName?.init === 'IndInit')).toMatchObject({
      spec: expect.stringMatching(/APRaftCore\.tla$/),
      maxDepth: 1,
    });
    machine.open = (name) =>
      name === 'apalache' ? { engine: fake(name, lying(true)) } : { why: 'it is not installed' };
    const lied = await folder.run(runs.slice(0, -1));
    expect(lied.code).toBe(20);
    expect(lied.out).toContain(
      'raft/apalache/core_step_bug: the verdict differs: apalache says ok within 1 step, the record says safety\n',
    );
    expect(lied.out).toMatch(
      / {2}lockstep check \S+APRaftCore\.tla --engine apalache --cinit ConstInit --init WithoutBeginTogether /,
    );
    // These runs are omitted if Apalache is not installed.
    there({ embedded: {} });
    expect(namesOf(await folder.run(runs))).toEqual([]);
  });

  it('crosscheck rejects conflicting options, unknown protocols and missing files', async () => {
    there({ embedded: {}, tlc: {} });
    for (const [argv, words] of [
      [['paxos', '--config', 'S.cfg'], '--config and --library need a single specification'],
      [
        ['S.tla', 'S.tla', '--config', 'S.cfg'],
        '--config and --library need a single specification',
      ],
      [['zab'], `There is no protocol zab; there are: ${folders.join(', ')}, all`],
      [['Gone.tla'], 'The specification Gone.tla cannot be read'],
      [['S.tla', '--time-limit', 'x'], '--time-limit needs a positive whole number'],
    ] as const)
      expect(await folder.run(['crosscheck', ...argv])).toMatchObject({
        code: 1,
        err: expect.stringContaining(words),
      });
  });
});
