/**
 * Runs an operation once to list its file and socket calls, and then once for each call and each
 * kind of fault.
 */
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { PROTOCOLS, type ProtocolName } from '../../../../src/node/library/index.ts';
import { SEED } from '../../../seed.ts';
import { patchClock } from './clock.ts';
import { type Cluster, type Service, type Setting, TIMING } from './cluster.ts';
import { patchFiles } from './files.ts';
import { patch, unpatchAll } from './patch.ts';
import { FAULTS, type Fault, System } from './processes.ts';
import { patchSockets } from './sockets.ts';

export interface Operation<C> {
  /** The processes whose calls fail. */
  readonly targets: readonly string[];
  prepare?(cluster: C): Promise<void>;
  /** Runs with a fault, and again without one if it has failed. */
  run(cluster: C): Promise<void>;
  /** Checks what the rules of `Cluster` cannot know, after each run. */
  check?(cluster: C, hasSucceeded: boolean): Promise<void>;
}

/** The milliseconds for background work to end. */
const SETTLE = 20;
const MAX_PROBLEMS = 5;
/** Files in memory halve the time. */
const SCRATCH = existsSync('/dev/shm') ? '/dev/shm' : tmpdir();
/**
 * Otherwise the seed picks one protocol for each operation, and every fourth call for `break` and
 * `interrupt`.
 */
const IS_EXHAUSTIVE = process.env['STEPS'] === 'all';

/**
 * Returns whether the operation has succeeded. It may be left waiting for a server that is down.
 */
async function attempt(system: System, work: Promise<void>): Promise<boolean> {
  const outcome = work.then(
    () => true,
    (error) => (system.victim === undefined ? Promise.reject(error) : false),
  );
  const patience = system
    .until(() => system.victim !== undefined)
    .then(() => system.sleep(2 * TIMING.election));
  const hasSucceeded = await Promise.race([outcome, patience]);
  await system.sleep(SETTLE);
  return hasSucceeded === true;
}

async function runAndRetry<C extends Cluster<Service>>(
  cluster: C,
  operation: Operation<C>,
): Promise<void> {
  const { targets, prepare = async () => {}, run, check = async () => {} } = operation;
  const { system } = cluster;
  await system.finish(
    'the preparation',
    prepare(cluster).then(() => system.sleep(SETTLE)),
  );
  system.targets = targets;
  const hasSucceeded = await system.finish('the operation', attempt(system, run(cluster)));
  await system.finish('a stop', cluster.untilStopped());
  system.targets = [];
  await system.finish('the first check', check(cluster, hasSucceeded));
  // The run without a fault covers a kill after the last call.
  if (system.fault === undefined) for (const name of cluster.up) cluster.kill(name);
  await system.finish('the restart', cluster.checkRestart());
  // A retry would repair the damage behind a false success.
  if (!hasSucceeded) {
    await system.finish('the retry', run(cluster));
    await system.finish('the second check', check(cluster, true));
  }
  await system.finish('a write or a read', cluster.checkService());
  await system.finish(
    'a call',
    system.until(() => system.processes.every(({ pending }) => pending.size === 0)),
  );
  await system.finish('the last stop', cluster.checkLeftovers());
  // A process that has survived may have kept in memory what it failed to store.
  if (hasSucceeded && system.victim?.isDead !== true)
    await system.finish('the last start', cluster.checkService());
}

type Scenario = (setting: Setting) => Promise<void>;

async function trial(scenario: Scenario, protocol: ProtocolName, fault?: Fault): Promise<System> {
  const system = new System(fault);
  const root = mkdtempSync(join(SCRATCH, 'lockstep-steps-'));
  await scenario({ system, root, protocol }).catch((error) => system.problems.push(String(error)));
  for (const process of system.processes) process.kill();
  rmSync(root, { recursive: true, force: true });
  return system;
}

/** Hides the random parts of file names. */
const shapeOf = (text = ''): string => text.replaceAll(/[0-9a-f-]{12,}|steps-\w+/g, '*');

function faultsAt(call: string, n: number): readonly Fault['kind'][] {
  if (IS_EXHAUSTIVE || (n + SEED) % 4 === 0) return FAULTS;
  // These calls change no file, so the kill at the next call leaves the same data directory.
  return /: (read|f?stat|exists|close|f(data)?sync)/.test(call) ? ['fail'] : ['fail', 'kill'];
}

async function problemsOf(scenario: Scenario, protocol: ProtocolName): Promise<readonly string[]> {
  const { calls, problems } = await trial(scenario, protocol);
  expect(problems, 'without a fault').toEqual([]);
  expect(calls).not.toEqual([]);
  for (const [n, call] of calls.entries()) {
    if (problems.length >= MAX_PROBLEMS) break;
    for (const kind of faultsAt(call, n)) {
      const system = await trial(scenario, protocol, { kind, at: n + 1 });
      expect(shapeOf(system.calls[n]), 'every run makes the same calls').toBe(shapeOf(call));
      problems.push(
        ...system.problems
          .slice(0, 1)
          .map((problem) => `${kind} at call ${n + 1} (${call}): ${problem}`),
      );
    }
  }
  return problems;
}

function useSimulatedProcesses(): void {
  beforeAll(() => {
    patchClock();
    patchFiles();
    patchSockets();
    patch(process, 'emit', ({ owner, args, real }) => {
      if (args[0] !== 'unhandledRejection' && args[0] !== 'uncaughtException') return real(...args);
      owner.system.uncaught(owner, args[1]);
      return true;
    });
    syncBuiltinESMExports();
  });
  afterAll(unpatchAll);
}

/** Defines a test for each operation. */
export function failEveryStep<C extends Cluster<Service>>(
  create: (setting: Setting) => C,
  operations: Readonly<Record<string, Operation<C>>>,
): void {
  useSimulatedProcesses();
  for (const [n, [name, operation]] of Object.entries(operations).entries()) {
    const protocols = PROTOCOLS.filter(
      (_, k) => IS_EXHAUSTIVE || k === (n + SEED) % PROTOCOLS.length,
    );
    it.each(protocols)(`${name} survives a fault at each call (%s)`, async (protocol) => {
      expect(
        await problemsOf((setting) => runAndRetry(create(setting), operation), protocol),
      ).toEqual([]);
    });
  }
}
