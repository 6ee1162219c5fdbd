/**
 * `npm run nightly` leaves no slow check out, never counts a failure or a missing tool as a pass,
 * and keeps the evidence of a failure.
 */
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { bindings } from '../../conformance/bindings/index.ts';
import { titleOf } from '../../conformance/runner/compare/binding.ts';
import { apalacheOf, folders, modelsOf } from '../../scripts/models/manifest.ts';
import { guidedModels, walkModels } from '../../scripts/models/walks.ts';
import {
  allChecks,
  type Check,
  type Part,
  protocolOf,
  SEEDS,
  seedOfDay,
} from '../../scripts/nightly/checks.ts';
import { byExitCode, byModelRecord, type Judge } from '../../scripts/nightly/judge.ts';
import { type Result, type RunOptions, runChecks } from '../../scripts/nightly/run.ts';
import { LOCKSTEP } from '../processes.ts';

const checks = allChecks({ seed: 7000, seeds: SEEDS, walks: 10 });
const namesOf = (part: Part): readonly string[] =>
  checks.filter((check) => check.part === part).map(({ name }) => name);

function checkNamed(part: Part, name: string): Check {
  const found = checks.find((check) => check.part === part && check.name === name);
  if (found === undefined) throw new Error(`There is no check ${part} ${name}`);
  return found;
}

describe('the list of checks', () => {
  const models = (sizes: readonly string[]): readonly string[] =>
    folders.flatMap((folder) =>
      modelsOf(folder).flatMap(({ name, size }) =>
        sizes.includes(size) ? [`${folder}/${name}`] : [],
      ),
    );

  it('the nightly run checks every TLA+ model that manifest.json marks with the size "default" or "large", or as simulation-only', () => {
    expect(namesOf('check')).toEqual([
      ...models(['default', 'large']),
      ...[...walkModels(), ...guidedModels()].map(({ name }) => name),
    ]);
  });

  it('each folder with a simulation-only model also has a slow test that simulates its models', () => {
    const files = [...walkModels(), ...guidedModels()].map(
      ({ spec }) => `../spec/${spec.split('/')[1]}/walks.slow.test.ts`,
    );
    expect(files.filter((file) => !existsSync(new URL(file, import.meta.url)))).toEqual([]);
  });

  it('the nightly run rechecks every expected result in the manifests with TLC or Apalache', () => {
    expect(namesOf('tlc')).toEqual(models(['small', 'default', 'large']));
    expect(namesOf('apalache')).toEqual(
      folders.flatMap((folder) => apalacheOf(folder).map(({ name }) => `${folder}/${name}`)),
    );
  });

  it('the nightly run compares code with specification on every model that is marked as large or as simulation-only', () => {
    const left = bindings.flatMap((binding) =>
      binding.models
        .filter(({ size }) => size === 'large' || size === 'walks')
        .map(({ name }) => `${titleOf(binding)}/${name}`),
    );
    expect(namesOf('conform')).toEqual(expect.arrayContaining(left));
  });

  it('the nightly run mutates both the code and the specification of every protocol with a binding', () => {
    const protocols = new Set(bindings.map(({ protocol }) => protocol));
    const kinds = new Set(namesOf('mutate').map((name) => name.replace(/\/\d+$/, '')));
    expect([...kinds]).toEqual(
      [...protocols].flatMap((protocol) => [`${protocol}/generated`, `${protocol}/specification`]),
    );
    const shards = checks
      .filter(({ name }) => name.startsWith('raft/generated'))
      .map(({ args }) => args.slice(-2).join(' '));
    expect(shards).toEqual(['--shard 1/4', '--shard 2/4', '--shard 3/4', '--shard 4/4']);
  });

  it('the nightly run lists no check twice', () => {
    expect(new Set(checks.map(({ part, name }) => `${part} ${name}`)).size).toBe(checks.length);
    expect(checks.filter((check) => !folders.includes(protocolOf(check)))).toEqual([]);
  });

  it('the nightly run uses the same seeds all day, and new seeds the next day', () => {
    const first = seedOfDay(new Date('2030-01-01T00:00Z'));
    expect(seedOfDay(new Date('2030-01-01T23:59Z'))).toBe(first);
    expect(seedOfDay(new Date('2030-01-02T00:00Z'))).toBe(first + SEEDS);
    expect(checkNamed('simulate', 'raft').args).toEqual([
      'simulate',
      'raft',
      '--seed',
      '7000',
      '--runs',
      '1000',
      '--nodes',
      'mixed',
    ]);
  });
});

describe('the verdict on a result', () => {
  const reason = ({ failureOf }: Judge, document: object): string | undefined =>
    failureOf({ code: 0, stdout: JSON.stringify(document), stderr: '' })?.reason;

  it('the nightly run fails a model if any field of its result differs from the manifest', () => {
    const record = {
      verdict: 'safety',
      property: 'Safe',
      generated: 9,
      distinct: 5,
      depth: 2,
    } as const;
    const judge = byModelRecord({ ...record, trace: 2 });
    const same = { ...record, trace: { states: [{}, {}] } };
    expect(reason(judge, same)).toBeUndefined();
    const changes = {
      verdict: 'ok',
      property: 'Other',
      generated: 8,
      distinct: 4,
      depth: 3,
      trace: { states: [{}] },
    };
    for (const [field, value] of Object.entries(changes))
      expect(reason(judge, { ...same, [field]: value })).toMatch(`${field} is `);
  });

  it('the nightly run counts a check as failed if it stopped before finishing or crashed', () => {
    const judge = byModelRecord({ verdict: 'ok' });
    expect(reason(judge, { verdict: 'ok', complete: false })).toBe('the check is incomplete');
    expect(
      reason(checkNamed('simulate', 'raft').judge, { verdict: 'incomplete', failure: null }),
    ).toBe('the verdict is incomplete');
    expect(judge.failureOf({ code: 70, stdout: '', stderr: 'out of memory\nat ...' })?.reason).toBe(
      'exit code 70: out of memory',
    );
  });

  it('the nightly run fails an Apalache check whose result differs from the expected result in manifest.json', () => {
    const step = checkNamed('apalache', 'paxos/step').judge;
    const bug = checkNamed('apalache', 'paxos/step_bug').judge;
    expect(reason(step, { verdict: 'ok', complete: true, bound: 1 })).toBeUndefined();
    expect(reason(step, { verdict: 'ok', complete: true, bound: 0 })).toBe(
      '0 of 1 steps were checked',
    );
    expect(reason(step, { verdict: 'safety', property: 'IndInv' })).toBe(
      'verdict is safety, but the manifest has ok',
    );
    expect(reason(bug, { verdict: 'ok', complete: true, bound: 1 })).toBe(
      'verdict is ok, but the manifest has safety',
    );
    expect(reason(bug, { verdict: 'safety', property: 'Other' })).toMatch('Other is violated');
  });
});

describe('a run', () => {
  let out: string;
  beforeEach(() => {
    out = mkdtempSync(join(tmpdir(), 'lockstep-nightly-'));
  });
  afterEach(() => rmSync(out, { recursive: true }));

  const mock = (script: string): readonly string[] => ['-e', script, '--'];

  async function run(
    some: readonly Check[],
    options: Partial<RunOptions>,
  ): Promise<readonly Result[]> {
    const results: Result[] = [];
    for await (const result of runChecks(
      some,
      { program: LOCKSTEP, out, timeLimit: 200, ...options },
      () => undefined,
    ))
      results.push(result);
    return results;
  }

  it('the nightly run saves the trace and command of a failed check, and continues with the next check', async () => {
    const args = [
      'check',
      'spec/paxos/MCPaxosBug.tla',
      '--config',
      'spec/paxos/bugs/Paxos_TypeOK_bug.cfg',
    ];
    const broken: Check = {
      part: 'check',
      name: 'paxos/broken',
      args,
      judge: byModelRecord({ verdict: 'ok' }),
    };
    const results = await run([broken, checkNamed('check', 'consensus/consensus')], {});
    expect(results.map(({ verdict }) => verdict)).toEqual(['failed', 'passed']);
    expect(readdirSync(out)).toEqual(['check-paxos-broken']);
    const kept = (file: string): string =>
      readFileSync(join(out, 'check-paxos-broken', file), 'utf8');
    expect(kept('failure.txt')).toContain(`Repeat: npm run -s lockstep -- ${args.join(' ')}\n`);
    expect(JSON.parse(kept('trace.itf.json')).states).toHaveLength(3);
  });

  it('the nightly run repeats a failed simulation with the same seed to save its logs', async () => {
    const failure = {
      command: 'lockstep simulate raft --seed 7042',
      failure: { seed: 7042, property: 'Safe', message: 'two leaders' },
    };
    const program = mock(`
      const at = process.argv.indexOf('--trace');
      if (at > 0) fs.writeFileSync(process.argv[at + 1], process.argv.slice(1, at).join(' '));
      console.log(${JSON.stringify(JSON.stringify({ verdict: 'safety', failure }))});`);
    const [result] = await run([checkNamed('simulate', 'raft')], { program });
    expect(result).toMatchObject({
      verdict: 'failed',
      seed: 7042,
      repeat: 'npm run -s lockstep -- simulate raft --seed 7042',
    });
    expect(readFileSync(join(out, 'simulate-raft-7000', 'trace'), 'utf8')).toBe(
      'simulate raft --seed 7042',
    );
  });

  it('the nightly run fails a check that exits with an error or exceeds the time limit', async () => {
    const check: Check = {
      part: 'mutate',
      name: 'paxos/generated',
      args: ['mutate'],
      judge: byExitCode,
    };
    const [survived] = await run([check], {
      program: mock('console.log("table\\n1 survived"); process.exitCode = 22'),
    });
    expect(survived).toMatchObject({ verdict: 'failed', reason: 'exit code 22: 1 survived' });
    const [slow] = await run([check], {
      program: mock('setInterval(() => {}, 1000)'),
      timeLimit: 0.2,
    });
    expect(slow).toMatchObject({ verdict: 'failed', reason: 'no result after 0.2 s' });
  });

  it('the nightly run reports checks as not run if the tool that they need is missing', async () => {
    for (const name of ['TLA2TOOLS_JAR', 'APALACHE_HOME', 'CLASSPATH', 'PATH'])
      vi.stubEnv(name, undefined);
    vi.stubEnv('LOCKSTEP_ENGINES', out);
    expect(
      await run([checkNamed('tlc', 'paxos/small'), checkNamed('apalache', 'paxos/step')], {}),
    ).toMatchObject([
      { verdict: 'not run', reason: expect.stringContaining('tlc is missing') },
      { verdict: 'not run', reason: expect.stringContaining('apalache is missing') },
    ]);
  });
});
