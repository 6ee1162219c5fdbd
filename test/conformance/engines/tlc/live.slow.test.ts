/** The adapter with a real TLC, which must reproduce the recordings and leave nothing behind. */
import { execFileSync, spawn } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { embeddedEngine } from '../../../../conformance/engines/embedded/engine.ts';
import { type Answer, EngineFailure } from '../../../../conformance/engines/engine.ts';
import { tlcEngine } from '../../../../conformance/engines/tlc/index.ts';
import { isRelease17 } from '../../../../conformance/engines/tlc/transcript.ts';
import { locateJava } from '../../../../conformance/engines/tools/locate.ts';
import { realTlc } from '../real.ts';
import { answerTo, linesOf, modelOf, questionOf, RECORDED, SPECS } from './recorded.ts';

let folder = '';
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'lockstep-tlc-'));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

const endless = {
  spec: join(SPECS, 'Endless.tla'),
  config: join(SPECS, 'Endless.cfg'),
  libraries: [],
};

/** The parts of an answer that are the same in every run. */
function lasting({
  version: _,
  seconds: _s,
  unsound,
  warnings,
  trace,
  error,
  ...rest
}: Answer): object {
  const { heap, itf, back } = trace ?? {};
  const states = itf?.states.map(({ action, values }) => [
    action?.name,
    ...(action?.parameters ?? []).map((p) => heap?.toText(p)),
    ...values.map((v) => heap?.toText(v)),
  ]);
  return {
    ...rest,
    warnings: warnings?.filter((text) => text !== unsound),
    error: error?.render(),
    states,
    loop: itf?.loop,
    back: back?.name,
  };
}

/** Release 1.7 prints no arguments of actions, and words two errors differently. */
function as17(line: string): string {
  return line
    .replace(/^(\d+: <\w+)\(.*?\)/, '$1')
    .replace('variable is not defined', 'variable is not assigned')
    .replace('Attempted to access index 3 of tuple', 'Attempted to apply tuple')
    .replace('which is out of bounds', 'to integer 3 which is out of domain');
}

/** The fields that release 1.7 does not report, by recording. */
const MISSING_IN_17: Readonly<Record<string, object>> = {
  ...Object.fromEntries(
    ['stuttering', 'lasso', 'assert', 'evaluation', 'typed', 'halving'].map((name) => [
      name,
      { depth: undefined },
    ]),
  ),
  'property-initial': { warnings: [] },
  'simulate-deadlock': { runs: undefined },
};
/**
 * After a deadlock, TLC's worker starts more behaviours until it is stopped. So the number of
 * states is certain only with one behaviour.
 */
const ONE_BEHAVIOUR = {
  name: 'simulate-deadlock',
  ask: { simulate: { runs: 1, depth: 6, seed: 1 } },
  counts: { generated: 2 },
};
const WITH_POSTCONDITION = ['ends', 'post'];

/** The processes whose command line has this text. */
function processesWith(text: string): readonly string[] {
  return execFileSync('ps', ['-eo', 'pid,args'], { encoding: 'utf8' })
    .split('\n')
    .filter((line) => line.includes(text));
}

/** Models whose initial state violates Inv. TLC 1.7.4 passes them all. */
const MISSED: Readonly<Record<string, string>> = {
  'EXCEPT in a sequence (tlaplus/tlaplus#1145)': String.raw`
Init == y = 0 /\ z = 0
Inv == Tail([[i \in 1..2 |-> y] EXCEPT ![2] = 7])[1] = 0`,
  'EXCEPT in a function of functions (tlaplus/tlaplus#1302)': String.raw`
Keys == [{0} -> BOOLEAN]
Key(b) == [i \in {0} |-> b]
Init == y = [[k \in Keys |-> 0] EXCEPT ![Key(FALSE)] = Key(FALSE) :> 1] /\ z = [y EXCEPT ![Key(TRUE)] = 2]
Inv == DOMAIN z # Keys`,
  'ENABLED in an instance (tlaplus/tlaplus#725)': String.raw`
I == INSTANCE Inner WITH x <- y, y <- z
Init == y = 0 /\ z = 0
Inv == IF I!Can THEN TRUE ELSE y # 0`,
};
const INNER = String.raw`VARIABLES x, y
Can == ENABLED (y' = 5 /\ x' = 1 /\ SelectSeq(<<1>>, LAMBDA e : e = x') = <<>>)`;

describe('a real TLC', () => {
  it.for(Object.entries(MISSED))(
    'TLC finds a violation that older builds miss, or the second opinion contradicts it: %s',
    async ([, text], ctx) => {
      const tlc = await realTlc(ctx);
      const modules = { Inner: INNER, Missed: `VARIABLES y, z${text}\nNext == UNCHANGED <<y, z>>` };
      for (const [name, body] of Object.entries(modules))
        writeFileSync(
          join(folder, `${name}.tla`),
          `---- MODULE ${name} ----\nEXTENDS Naturals, Sequences, TLC\n${body}\n====\n`,
        );
      const question = {
        spec: join(folder, 'Missed.tla'),
        config: join(folder, 'Missed.cfg'),
        libraries: [],
      };
      writeFileSync(question.config, 'INIT Init\nNEXT Next\nINVARIANT Inv\n');
      expect(await embeddedEngine().check(question)).toMatchObject({ verdict: 'safety' });
      const { verdict, unsound, secondOpinion } = await tlc.check(question);
      const isMissed = isRelease17(tlc) || verdict !== 'safety';
      expect(secondOpinion?.kind).toBe(isMissed ? 'disagrees' : 'followed');
      if (isMissed) expect(unsound).toContain('can give a wrong verdict');
    },
  );

  it.for(RECORDED.map((r) => [r.name, r] as const))(
    'an installed TLC gives the same result as the TLC output saved in the fixtures (case: %s)',
    async ([, r], ctx) => {
      const tlc = await realTlc(ctx);
      const old = isRelease17(tlc);
      const single = old && r.name === ONE_BEHAVIOUR.name ? ONE_BEHAVIOUR : undefined;
      // The second opinion would find the violation that this sample misses.
      const audit = r.name === 'simulate' ? 'off' : 'sample';
      const { secondOpinion: _, ...answer } = await tlc.check({
        ...questionOf(r),
        ...single?.ask,
        audit,
      });
      if (old && WITH_POSTCONDITION.includes(r.name)) {
        expect(answer).toMatchObject({
          verdict: 'error',
          error: { errorClass: 'unsupported', loc: { line: 3 } },
        });
        expect(answer.message).toMatch(/^TLC 1\.7 does not support POSTCONDITION/);
        return;
      }
      const recorded = answerTo(
        old ? linesOf(r).map(as17) : linesOf(r),
        r.exit,
        questionOf(r),
        await modelOf(r),
      );
      expect(lasting(answer)).toEqual({
        ...lasting(recorded),
        ...(old ? MISSING_IN_17[r.name] : {}),
        ...single?.counts,
      });
    },
  );

  it('a TLC simulation writes its random traces to a folder', async (ctx) => {
    const tlc = await realTlc(ctx);
    const question = {
      spec: join(SPECS, 'MCSmall.tla'),
      config: join(SPECS, 'ok.cfg'),
      libraries: [],
    };
    const answer = await tlc.check({
      ...question,
      simulate: { runs: 3, depth: 5, seed: 7, folder: join(folder, 'behaviours') },
    });
    expect(answer).toMatchObject({ verdict: 'ok', complete: false, seed: 7, runs: 3 });
    expect(readdirSync(join(folder, 'behaviours'))).toHaveLength(3);
  });

  it('a TLC run that is stopped by a time limit or an interrupt is reported as unfinished', async (ctx) => {
    const tlc = await realTlc(ctx);
    const limited = await tlc.check({ ...endless, timeLimit: 8 });
    expect(limited).toMatchObject({
      verdict: 'incomplete',
      complete: false,
      message: 'the time limit of 8 s is reached',
    });
    const before = performance.now();
    const interrupted = await tlc.check({
      ...endless,
      interrupted: () => performance.now() - before > 3000,
    });
    expect(interrupted).toMatchObject({ verdict: 'incomplete', message: 'interrupted' });
  });

  it('the TLC driver rejects a class path that does not contain TLC', async (ctx) => {
    await realTlc(ctx);
    const java = await locateJava(process.env);
    await expect(tlcEngine({ java: java?.program ?? '', classPath: folder })).rejects.toThrow(
      EngineFailure,
    );
  });

  it("TLC's process and scratch folder are removed when the parent is killed", async (ctx) => {
    await realTlc(ctx);
    const parent = spawn(
      process.execPath,
      [
        '--import',
        'tsx',
        fileURLToPath(new URL('./parent.ts', import.meta.url)),
        endless.spec,
        endless.config,
      ],
      { stdio: ['ignore', 'pipe', 'inherit'], env: { ...process.env, TMPDIR: folder } },
    );
    // Java's command line contains the scratch folder.
    await expect.poll(() => processesWith(`-Djava.io.tmpdir=${folder}`).length > 0).toBe(true);
    await expect
      .poll(() =>
        readdirSync(folder, { recursive: true, encoding: 'utf8' }).some((f) => f.includes('meta')),
      )
      .toBe(true);
    parent.kill('SIGKILL');
    const left = (): readonly string[] =>
      readdirSync(folder).filter((name) => name.startsWith('lockstep-'));
    await expect
      .poll(() => processesWith(`-Djava.io.tmpdir=${folder}`).length === 0 && left().length === 0)
      .toBe(true);
  });
});
