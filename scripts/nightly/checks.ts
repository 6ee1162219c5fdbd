/**
 * Lists the checks of a nightly run. They come from the manifests, the bindings and the fault
 * lists, so a new model needs no entry here.
 */
import { readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { bindings } from '../../conformance/bindings/index.ts';
import { faultLists } from '../../conformance/bindings/mutants.ts';
import type { ToolName } from '../../conformance/engines/tools/locate.ts';
import { type BoundModel, titleOf } from '../../conformance/runner/compare/binding.ts';
import { packageRoot } from '../../conformance/runner/project/folder.ts';
import { folderOfProtocol } from '../../conformance/support/package.ts';
import { DEPTH } from '../../conformance/support/random.ts';
import { modelsNamed, repeatArguments } from '../../conformance/workflows/crosscheck/models.ts';
import type { Subject } from '../../conformance/workflows/crosscheck/run.ts';
import { PROTOCOLS } from '../../src/replica/protocols/index.ts';
import { folders } from '../models/manifest.ts';
import { guidedModels, simulationArguments, type WalkModel, walkModels } from '../models/walks.ts';
import {
  byApalacheRecord,
  byExitCode,
  byModelRecord,
  bySimulation,
  byWalks,
  type Judge,
} from './judge.ts';

export const PARTS = ['check', 'conform', 'simulate', 'mutate', 'tlc', 'apalache'] as const;
export type Part = (typeof PARTS)[number];

/** One run of `lockstep`. */
export interface Check {
  readonly part: Part;
  /** Starts with the protocol, as in `raft/deep`. Unique within its part. */
  readonly name: string;
  readonly args: readonly string[];
  /** Set if the check is random. */
  readonly seed?: number;
  readonly needs?: ToolName;
  readonly judge: Judge;
}

export interface Settings {
  /** The seed of the random walks, and the first seed of the simulations. */
  readonly seed: number;
  /** Simulated clusters per protocol. */
  readonly seeds: number;
  /** Random walks per model. */
  readonly walks: number;
}

export const SEEDS = 1000;
export const WALKS = 1000;
const DAY_MS = 86_400_000;

/** Each day (in UTC) gets its own range of seeds, so no night repeats the seeds of another. */
export function seedOfDay(date: Date): number {
  return Math.floor(date.getTime() / DAY_MS) * SEEDS;
}

export function protocolOf({ name }: { readonly name: string }): string {
  return folderOfProtocol(name);
}

export function allChecks(settings: Settings): readonly Check[] {
  const subjects = modelsNamed(packageRoot(), folders, { size: 'all' });
  const models = subjects.filter(({ run }) => run === undefined);
  // Every push checks the small models, with `lockstep check spec/`.
  const small = new Set(
    modelsNamed(packageRoot(), folders, { size: 'small' }).map(({ name }) => name),
  );
  return [
    ...models.filter(({ name }) => !small.has(name)).map((model) => modelCheck('check', model)),
    ...[...walkModels(), ...guidedModels()].map((model) => propertyWalks(model, settings)),
    ...conformChecks(settings),
    ...wideChecks(settings),
    ...etcdWalks(settings),
    ...otherRafts(settings),
    ...PROTOCOLS.map((protocol) => simulation(protocol, settings)),
    ...mutationChecks(),
    ...models.map((model) => modelCheck('tlc', model)),
    ...subjects.flatMap(apalacheCheck),
  ];
}

/** The check uses one thread, because the depth and the counts at a violation vary with more. */
function modelCheck(part: 'check' | 'tlc', { name, spec, config, expected }: Subject): Check {
  if (expected === undefined) throw new Error(`The manifest records no result for ${name}`);
  const args = [
    'check',
    relative(packageRoot(), spec),
    '--config',
    relative(packageRoot(), config),
  ];
  const judge = byModelRecord(expected);
  return part === 'tlc'
    ? { part, name, args: [...args, '--engine', 'tlc'], needs: 'tlc', judge }
    : { part, name, args, judge };
}

/** `conform` checks no properties, so the checker also simulates the models for walks. */
function propertyWalks(model: WalkModel, { seed, walks }: Settings): Check {
  return {
    part: 'check',
    name: model.name,
    seed,
    args: simulationArguments(model, walks, seed),
    judge: byWalks,
  };
}

function conformChecks({ seed, walks }: Settings): readonly Check[] {
  return bindings.flatMap((binding) =>
    binding.models.flatMap((model): readonly Check[] => {
      const name = `${titleOf(binding)}/${model.name}`;
      const args = ['conform', binding.protocol, '--model', name];
      const check = { part: 'conform', name, args, judge: byExitCode } as const;
      if (model.size !== 'walks') return model.size === 'large' ? [check] : [];
      const sizes = ['--runs', String(walks), '--depth', String(model.walks?.depth ?? DEPTH)];
      return [
        { ...check, seed, args: [...args, '--mode', 'simulate', ...sizes, '--seed', String(seed)] },
      ];
    }),
  );
}

/** The default run does the property-based tests with one seed, so other seeds may show more. */
function wideChecks({ seed }: Settings): readonly Check[] {
  return [...new Set(bindings.map(({ protocol }) => protocol))].map((protocol) => {
    const args = ['conform', protocol, '--mode', 'wide', '--seed', String(seed)];
    return { part: 'conform', name: `${protocol}/wide`, seed, args, judge: byExitCode };
  });
}

/** A step of etcd runs in a child process and is much slower, so etcd gets a tenth of the walks. */
function etcdWalks({ seed, walks }: Settings): readonly Check[] {
  const binding = 'conformance/bindings/etcd/binding.json';
  const { models }: { readonly models: readonly BoundModel[] } = JSON.parse(
    readFileSync(join(packageRoot(), binding), 'utf8'),
  );
  return models.flatMap(({ name, walks: own }): readonly Check[] => {
    if (own === undefined) return [];
    const sizes = [
      '--runs',
      String(Math.ceil(walks / 10)),
      '--depth',
      String(own.depth),
      '--seed',
      String(seed),
    ];
    const args = ['conform', binding, '--model', name, '--mode', 'simulate', ...sizes];
    return [{ part: 'conform', name: `raft/etcd/${name}`, seed, args, judge: byExitCode }];
  });
}

/** These libraries have no known bug, so a report is probably a false alarm of the Raft kit. */
function otherRafts({ seed, walks }: Settings): readonly Check[] {
  return ['etcd/binding', 'etcd/features', 'etcd/hooks', 'raft-rs/binding', 'raft-rs/features'].map(
    (name) => {
      const binding = `conformance/bindings/other-rafts/${name}.json`;
      const args = [
        'conform',
        binding,
        '--mode',
        'simulate',
        '--runs',
        String(walks),
        '--seed',
        String(seed),
      ];
      return { part: 'conform', name: `raft/kit/${name}`, seed, args, judge: byExitCode };
    },
  );
}

function simulation(protocol: string, { seed, seeds }: Settings): Check {
  const args = [
    'simulate',
    protocol,
    '--seed',
    String(seed),
    '--runs',
    String(seeds),
    '--nodes',
    'mixed',
  ];
  return { part: 'simulate', name: protocol, seed, args, judge: bySimulation };
}

/**
 * A protocol that servers run has up to a thousand generated mutants, so they are split into this
 * many checks.
 */
const MUTANT_SHARDS = 4;

/** The mutants of the fault lists are left out, because every push runs them. */
function mutationChecks(): readonly Check[] {
  const protocols = new Set(faultLists.map(({ protocol }) => protocol.replace(/\/.*/, '')));
  return [...protocols].flatMap((protocol) => {
    const check = (name: string, ...options: readonly string[]): Check => ({
      part: 'mutate',
      name: `${protocol}/${name}`,
      args: ['mutate', protocol, ...options],
      judge: byExitCode,
    });
    const generated = PROTOCOLS.some((name) => name === protocol)
      ? Array.from({ length: MUTANT_SHARDS }, (_, i) =>
          check(`generated/${i + 1}`, '--generated', '--shard', `${i + 1}/${MUTANT_SHARDS}`),
        )
      : [check('generated', '--generated')];
    return [...generated, check('specification', '--specification')];
  });
}

function apalacheCheck(subject: Subject): readonly Check[] {
  if (subject.run === undefined) return [];
  const args = repeatArguments(packageRoot(), subject, 'apalache', []);
  const name = subject.name.replace('/apalache/', '/');
  return [
    { part: 'apalache', name, args, needs: 'apalache', judge: byApalacheRecord(subject.run) },
  ];
}
