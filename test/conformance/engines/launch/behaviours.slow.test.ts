/**
 * Each engine generates behaviours of the requested number and length. The tests of TLC and
 * Apalache need the real programs.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { EngineName } from '../../../../conformance/engines/engine.ts';
import {
  type BehaviourRequest,
  generateBehaviours,
} from '../../../../conformance/engines/launch/behaviours.ts';
import { readTraces } from '../../../../conformance/engines/trace-files.ts';
import { readTextFile } from '../../../../conformance/support/read.ts';
import { recordedApalache } from '../apalache/recorded.ts';
import { temporaryFolder } from '../apalache/support.ts';
import { realTlc } from '../real.ts';

/**
 * Apalache needs its older record types for `r`, and a type for the empty set of the configuration.
 */
const MODULE = `---- MODULE Climb ----
EXTENDS Integers
CONSTANTS
  \\* @type: Set(Int);
  Banned,
  \\* @type: Int;
  Top
VARIABLE
  \\* @type: [x: Int];
  r
Init == r = [x |-> 0]
Next == r.x < Top /\\ \\E d \\in {1, 2, 3} \\ Banned : r' = [x |-> r.x + d]
Low == r.x < 4
Even == r.x % 2 = 0
====
`;

function request(
  engine: EngineName,
  config = 'CONSTANT Top = 99',
  module = MODULE,
): BehaviourRequest {
  const home = temporaryFolder();
  const spec = join(home, 'Climb.tla');
  const cfg = join(home, 'Climb.cfg');
  writeFileSync(spec, module);
  writeFileSync(cfg, `INIT Init NEXT Next CONSTANT Banned = {} ${config}`);
  return {
    engine,
    spec,
    config: cfg,
    libraries: [],
    runs: 3,
    depth: 6,
    seed: 1,
    folder: join(home, 'out'),
    env: process.env,
  };
}

async function lengths(asked: BehaviourRequest): Promise<readonly number[]> {
  const { files } = await generateBehaviours(asked);
  return readTraces(files).traces.map(({ trace }) => trace.lines.length - 1);
}

describe.each(['embedded', 'tlc'] as const)('%s', (engine) => {
  it('generating random traces gives the same traces for the same seed, and different ones for another seed', async (ctx) => {
    if (engine === 'tlc') await realTlc(ctx);
    const values = async (seed: number): Promise<string> => {
      const { files } = await generateBehaviours({ ...request(engine), seed });
      expect(readTraces(files).traces.map(({ trace }) => trace.lines.length - 1)).toEqual([
        6, 6, 6,
      ]);
      return files.flatMap((file) => readTextFile(file).match(/x \|-> \d+|bigint":"\d+/g)).join();
    };
    const first = await values(1);
    expect(await values(1)).toBe(first);
    expect(await values(2)).not.toBe(first);
  });

  it('trace generation ends a trace at a deadlock, and goes on with the next trace', async (ctx) => {
    if (engine === 'tlc') await realTlc(ctx);
    expect(await lengths(request(engine, 'CONSTANT Top = 1'))).toEqual([1, 1, 1]);
  });

  it('if trace generation hits an invariant violation, the counterexample is written as a trace file', async (ctx) => {
    if (engine === 'tlc') await realTlc(ctx);
    const { files, answer } = await generateBehaviours(
      request(engine, 'CONSTANT Top = 99 INVARIANT Low'),
    );
    expect(answer.property).toBe('Low');
    expect(readTraces(files).traces.map(({ trace }) => trace.lines.length)).toEqual([
      answer.trace?.itf.states.length,
    ]);
  });
});

it('TLC generates random traces of the requested length even if some possible steps would violate the CONSTRAINT', async (ctx) => {
  await realTlc(ctx);
  expect(await lengths(request('tlc', 'CONSTANT Top = 99 CONSTRAINT Even'))).toEqual([6, 6, 6]);
});

describe('apalache', () => {
  it('Apalache generates random traces of the requested length even if they violate an invariant', async () => {
    recordedApalache();
    expect(await lengths(request('apalache', 'CONSTANT Top = 99 INVARIANT Low'))).toEqual([
      6, 6, 6,
    ]);
  });

  it('Apalache ends a behaviour at a deadlock', async () => {
    recordedApalache();
    expect(await lengths(request('apalache', 'CONSTANT Top = 1'))).toEqual([1, 1, 1]);
  });

  it('trace generation suggests the other engines if Apalache gets a module without type annotations', async () => {
    recordedApalache();
    const untyped = request('apalache', undefined, MODULE.replace(/.*@type.*\n/g, ''));
    await expect(generateBehaviours(untyped)).rejects.toThrow(
      /^Apalache cannot run Climb\.tla; use --engine tlc or --engine embedded/,
    );
  });
});

it.each(['tlc', 'apalache'] as const)(
  'trace generation explains how to install the model checker %s if it is missing',
  async (engine) => {
    const env = { HOME: temporaryFolder(), PATH: '' };
    await expect(generateBehaviours({ ...request(engine), env })).rejects.toThrow(
      `is not available: run lockstep engines install ${engine}`,
    );
  },
);

it('trace generation fails with the configuration error if a constant has no value', async () => {
  await expect(generateBehaviours(request('embedded', ''))).rejects.toThrow(/Top/);
});
