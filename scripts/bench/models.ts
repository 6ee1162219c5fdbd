/** The models that are measured. Other people's models are read from clones, because they are not part of this repository. */
import { readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { LONG, type PublicModel, SHORT } from './public-models.ts';

export const GROUPS = ['public', 'vanlightly', 'ours', 'workers', 'conform'] as const;
export type Group = (typeof GROUPS)[number];

export interface Task {
  readonly group: Group;
  /** In the group `conform`, this is the argument of `lockstep conform --model`. */
  readonly name: string;
  /** Absolute paths. */
  readonly spec: string;
  readonly cfg: string;
  /** For the group `public`: the row of the summary that includes this model. */
  readonly length?: 'short' | 'long';
  /** The search ends at a violated invariant. */
  readonly violated?: boolean;
}

/** The folders of the clones. Without a clone, its models are left out. */
export interface Clones {
  /** https://github.com/tlaplus/Examples */
  readonly examples: string | undefined;
  /** https://github.com/Vanlightly/raft-tlaplus */
  readonly vanlightly: string | undefined;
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
  own('conform', 'paxos/default', 'paxos/MCPaxos', 'MCPaxos'),
  own('conform', 'raft/reads', 'raft/MCRaft', 'models/MCRaft_reads'),
  own('conform', 'pull-raft/reads', 'pull-raft/MCPullRaft', 'models/MCPullRaft_reads'),
];

/** All models, in the order of their groups. @param scratch the folder for derived configurations */
export function tasks({ examples, vanlightly }: Clones, scratch: string): readonly Task[] {
  const all = [
    ...(examples === undefined ? [] : exampleTasks(join(examples, 'specifications'), scratch)),
    ...(vanlightly === undefined ? [] : vanlightlyTasks(join(vanlightly, 'specifications'), scratch)),
    ...OWN,
  ];
  return GROUPS.flatMap((group) => all.filter((task) => task.group === group));
}

function exampleTasks(folder: string, scratch: string): readonly Task[] {
  const task = ({ name, module, config = basename(module), violated = false }: PublicModel, length: 'short' | 'long'): Task => {
    const spec = join(folder, `${module}.tla`);
    return { group: 'public', name, spec, cfg: join(spec, '..', `${config}.cfg`), length, violated };
  };
  // Nine resource managers give more than ten million states.
  const cfg = join(scratch, 'TwoPhase9.cfg');
  writeFileSync(cfg, 'CONSTANT RM = {r1, r2, r3, r4, r5, r6, r7, r8, r9}\nINVARIANT TPTypeOK\nSPECIFICATION TPSpec\n');
  return [
    ...SHORT.map((model) => task(model, 'short')),
    ...LONG.map((model) => task(model, 'long')),
    { group: 'workers', name: 'TwoPhase 9', spec: join(folder, 'transaction_commit/TwoPhase.tla'), cfg },
  ];
}

type Edit = readonly [pattern: RegExp, replacement: string];

function vanlightlyTasks(folder: string, scratch: string): readonly Task[] {
  const task = (name: string, module: string, edits: readonly Edit[]): Task => {
    const source = join(folder, `${module}.cfg`);
    const edited = edits.reduce(
      (text, [pattern, replacement]) => {
        if (!pattern.test(text)) throw new Error(`${source} has changed: it has no line that matches ${pattern}`);
        return text.replace(pattern, replacement);
      },
      readFileSync(source, 'utf8'),
    );
    const cfg = join(scratch, `${name.replace(/\W+/g, '_')}.cfg`);
    // The bounds on elections and restarts end every behaviour in a deadlock.
    writeFileSync(cfg, `${edited}\nCHECK_DEADLOCK FALSE\n`);
    return { group: 'vanlightly', name, spec: join(folder, `${module}.tla`), cfg };
  };
  const smaller: readonly Edit[] = [
    [/(?<=MaxElections = )\d+/, '1'],
    [/(?<=MaxRestarts = )\d+/, '1'],
    [/^SYMMETRY .*/m, ''],
  ];
  const pull = task('Vanlightly PullRaft', 'pull-raft/PullRaft', []);
  return [
    task('Vanlightly Raft', 'standard-raft/Raft', [...smaller, [/^VIEW .*/m, '']]),
    task('Vanlightly Raft with VIEW', 'standard-raft/Raft', smaller),
    pull,
    { ...pull, group: 'workers' },
  ];
}

/** A model with one state, on which TLC is asked for its version and memory. */
export function idle(scratch: string): Pick<Task, 'spec' | 'cfg'> {
  const spec = join(scratch, 'Idle.tla');
  const cfg = join(scratch, 'Idle.cfg');
  writeFileSync(spec, "---- MODULE Idle ----\nVARIABLE x\nInit == x = 0\nNext == x' = x\n====\n");
  writeFileSync(cfg, 'INIT Init\nNEXT Next\n');
  return { spec, cfg };
}
