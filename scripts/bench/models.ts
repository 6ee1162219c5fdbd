/**
 * The models that are measured. Other people's models are read from clones, because they are not
 * part of this repository.
 */
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import {
  type Derived,
  type Edit,
  GROUPS,
  type Group,
  INDUSTRIAL,
  PROGRESS,
  TEMPORAL,
  VANLIGHTLY,
} from './derived-models.ts';
import { TUNED, UNTOUCHED } from './later-models.ts';
import { LONG, type PublicModel, SHORT } from './public-models.ts';

export interface Task {
  readonly group: Group;
  readonly name: string;
  /** Absolute paths. */
  readonly spec: string;
  readonly cfg: string;
  /** For the group `public`: the row of the summary that includes this model. */
  readonly length?: 'short' | 'long';
  /** The search ends at a violated invariant. */
  readonly violated?: boolean;
  /** The search stops at this many states. */
  readonly maxStates?: number;
}

/** The folders of the clones. Without a clone, its models are left out. */
export interface Clones {
  /** https://github.com/tlaplus/Examples */
  readonly examples: string | undefined;
  /** https://github.com/Vanlightly/raft-tlaplus */
  readonly vanlightly: string | undefined;
  /** The folder that contains the clones of `INDUSTRIAL`, `TUNED` and `UNTOUCHED`. */
  readonly industrial?: string | undefined;
}

const repository = fileURLToPath(new URL('../..', import.meta.url));

function own(group: Group, name: string, module: string, config: string): Task {
  const spec = join(repository, 'spec', `${module}.tla`);
  return { group, name, spec, cfg: join(spec, '..', `${config}.cfg`) };
}

const OWN: readonly Task[] = [
  own('ours', 'Paxos', 'paxos/MCPaxos', 'MCPaxos'),
  own('ours', 'Raft', 'raft/MCRaft', 'models/MCRaft_reads'),
  own('ours', 'pull-Raft', 'pull-raft/MCPullRaft', 'models/MCPullRaft_reads'),
  own('workers', 'Paxos large', 'paxos/MCPaxos', 'models/MCPaxos_large'),
];

/**
 * All models, in the order of their groups.
 * @param scratch the folder for derived configurations
 */
export function tasks(
  { examples, vanlightly, industrial }: Clones,
  scratch: string,
): readonly Task[] {
  const all = [
    ...(examples === undefined ? [] : exampleTasks(join(examples, 'specifications'), scratch)),
    ...(vanlightly === undefined
      ? []
      : VANLIGHTLY.flatMap((model) =>
          derivedTasks(model, join(vanlightly, 'specifications'), scratch),
        )),
    ...(industrial === undefined
      ? []
      : [...UNTOUCHED, ...TUNED, ...INDUSTRIAL].flatMap((model) =>
          derivedTasks(model, industrial, scratch),
        )),
    ...OWN,
    ...derivedTasks(PROGRESS, join(repository, 'spec'), scratch),
  ];
  return GROUPS.flatMap((group) => all.filter((task) => task.group === group));
}

function exampleTasks(folder: string, scratch: string): readonly Task[] {
  const task = (
    { name, module, config = basename(module), violated = false }: PublicModel,
    length: 'short' | 'long',
  ): Task => {
    const spec = join(folder, `${module}.tla`);
    return {
      group: 'public',
      name,
      spec,
      cfg: join(spec, '..', `${config}.cfg`),
      length,
      violated,
    };
  };
  // Nine resource managers give more than ten million states.
  const cfg = join(scratch, 'TwoPhase9.cfg');
  writeFileSync(
    cfg,
    'CONSTANT RM = {r1, r2, r3, r4, r5, r6, r7, r8, r9}\nINVARIANT TPTypeOK\nSPECIFICATION TPSpec\n',
  );
  return [
    ...SHORT.map((model) => task(model, 'short')),
    ...LONG.map((model) => task(model, 'long')),
    ...TEMPORAL.flatMap((model) => derivedTasks(model, folder, scratch)),
    {
      group: 'workers',
      name: 'TwoPhase 9',
      spec: join(folder, 'transaction_commit/TwoPhase.tla'),
      cfg,
    },
  ];
}

function edit(path: string, edits: readonly Edit[]): void {
  for (const [pattern, replacement] of edits) {
    const text = readFileSync(path, 'utf8');
    if (!pattern.test(text))
      throw new Error(`${basename(path)} has changed: it has no line that matches ${pattern}`);
    writeFileSync(path, text.replace(pattern, replacement));
  }
}

/** The sizes at which the group `growth` stops a search. */
const SIZES: readonly number[] = [150_000, 1_500_000];

/**
 * Edits a copy of the model's folder. An unchanged module is read in place, because its manifest
 * may name libraries beside the folder.
 */
function derivedTasks(model: Derived, clone: string, scratch: string): readonly Task[] {
  const { group, name, module, config = basename(module), edits, moduleEdits = [] } = model;
  const folder = join(scratch, group, name.replace(/\W+/g, '_'));
  cpSync(dirname(join(clone, module)), folder, { recursive: true });
  let spec = `${moduleEdits.length === 0 ? join(clone, module) : join(folder, basename(module))}.tla`;
  edit(spec, moduleEdits);
  if (model.definitions !== undefined) {
    spec = join(folder, 'Bounded.tla');
    const head = `---- MODULE Bounded ----\nEXTENDS ${basename(module)}`;
    writeFileSync(spec, `${head}\n${model.definitions}\n====\n`);
  }
  const task = { group, name, spec, cfg: join(folder, `${config}.cfg`) };
  if (model.configuration !== undefined) writeFileSync(task.cfg, model.configuration);
  edit(task.cfg, edits);
  return group === 'growth'
    ? SIZES.map((maxStates) => ({
        ...task,
        name: `${name} to ${maxStates.toLocaleString('en')}`,
        maxStates,
      }))
    : [task];
}

/** A model with one state, on which TLC is asked for its version and memory. */
export function idle(scratch: string): Pick<Task, 'spec' | 'cfg'> {
  const spec = join(scratch, 'Idle.tla');
  const cfg = join(scratch, 'Idle.cfg');
  writeFileSync(spec, "---- MODULE Idle ----\nVARIABLE x\nInit == x = 0\nNext == x' = x\n====\n");
  writeFileSync(cfg, 'INIT Init\nNEXT Next\n');
  return { spec, cfg };
}
