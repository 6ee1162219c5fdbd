/** Evaluates RaftService.tla, which extends RaftObserved.tla, on what the nodes show. */
import { join } from 'node:path';
import {
  type Audit,
  type AuditMode,
  actionProperties,
  auditOf,
  buildModel,
  compileProgram,
  formatLoc,
  Heap,
  loadModule,
  loadValues,
  type Predicate,
  type Program,
  parseConfig,
  plainLayout,
  type ResolvedModule,
  recordOf,
  sequenceOf,
  setOf,
  withoutProperties,
} from '../../checker/index.ts';
import { findModule, packageRoot } from '../../runner/index-node.ts';
import { getOrCompute } from '../../support/index.ts';
import type { Cluster } from './cluster.ts';
import type { Goal } from './events.ts';
import type { Observation } from './monitor.ts';
import { isInvariant, PROPERTIES, type RaftRule } from './rules.ts';
import type { View } from './view.ts';

export const specPath = (): string => join(packageRoot(), 'spec/raft-kit/RaftService.tla');

let loaded: ResolvedModule | undefined;

function specification(): ResolvedModule {
  if (loaded === undefined) {
    const { spec, read } = findModule('', specPath(), {});
    loaded = loadModule(spec, read);
  }
  return loaded;
}

/** The place of a definition, and the comment above it. */
export function definitionOf(name: string): { readonly place: string; readonly comment: string } {
  const loc = specification().lookup(name)?.loc;
  if (loc === undefined) throw new Error(`internal: RaftService has no definition ${name}`);
  return {
    place: formatLoc(loc),
    comment: (loc.source.text.split('\n')[loc.line - 2] ?? '').replace('\\*', '').trim(),
  };
}

export function configText(
  names: readonly string[],
  rules: readonly RaftRule[],
  next: string,
): string {
  const checks = rules.map((rule) => `${isInvariant(rule) ? 'INVARIANT' : 'PROPERTY'} ${rule}`);
  const constants = names.map((name) => `${name} = ${name}`);
  return [
    next,
    `CONSTANT Server = {${names.join(', ')}} ${constants.join(' ')} IsQuorum <- IsQuorumOfMembers`,
    ...checks,
    'CHECK_DEADLOCK FALSE',
    '',
  ].join('\n');
}

/** Follows one cluster at a time. */
export class Judge {
  /**
   * The number of changes so far. Their values are never freed, so a long search replaces its
   * judge.
   */
  observed = 0;
  private readonly program: Program;
  private readonly heap: Heap = new Heap();
  private readonly rules: readonly (Predicate & {
    readonly name: RaftRule;
    readonly isOfStep: boolean;
  })[];
  private readonly audit: Audit | undefined;
  private readonly entries: Map<string, number> = new Map();
  private state: readonly number[] = [];

  constructor(names: readonly string[], audit: AuditMode | undefined) {
    const config = parseConfig({
      path: 'RaftService.cfg',
      text: configText(names, PROPERTIES, 'INIT ServiceInit NEXT Idle'),
    });
    const model = buildModel(specification(), config, this.heap);
    const calls = {
      actions: ['ObserveService'],
      values: ['AllHaveCommitted', 'AllHaveApplied', 'HandoverEnds'],
      next: [],
    };
    const program = compileProgram(withoutProperties(model), plainLayout(model.module), {
      calls,
      cached: false,
    });
    const steps = actionProperties(model);
    this.rules = PROPERTIES.map((name) => {
      const found = [...model.invariants, ...steps].find((one) => one.name === name);
      if (found === undefined) throw new Error(`internal: the rule ${name} is not checked`);
      const isOfStep = steps.includes(found);
      return {
        ...found,
        name,
        isOfStep,
        holds: program.predicate(found.x, isOfStep ? 'S' : 'T', false),
      };
    });
    const take = (): void => {
      this.state = program.readT();
    };
    program.setSink({ action: -1, steps: true, offer: () => true, take });
    this.program = program;
    this.audit = auditOf(program, audit, false);
  }

  /**
   * Judges a finished run.
   * @throws Error if the specification disagrees with the search's own checks, at any step
   */
  confirm(
    { monitor, goals, clients }: Pick<Cluster, 'monitor' | 'goals' | 'clients'>,
    isAudited: boolean,
  ): void {
    const disagree = (name: string): never => {
      throw new Error(`internal: the Raft kit's search and RaftService.tla disagree about ${name}`);
    };
    const firstBroken = new Map<RaftRule, Observation>();
    this.program.init();
    for (const [position, observation] of monitor.observations.entries()) {
      for (const rule of this.observe(
        observation,
        clients.commands.slice(0, observation.submitted),
        isAudited,
      ))
        if (!firstBroken.has(rule)) firstBroken.set(rule, observation);
      for (const goal of goals.values())
        if (goal.observed === position + 1 && this.holds(goal) !== goal.holds) disagree(goal.name);
    }
    for (const rule of PROPERTIES)
      if (firstBroken.get(rule) !== monitor.firstBroken.get(rule)) disagree(rule);
  }

  /**
   * Returns the rules that a change of one node breaks.
   * @param isAudited whether the reference interpreter evaluates the rules too
   */
  private observe(
    { node, event, view, confirmed }: Observation,
    commands: readonly string[],
    isAudited: boolean,
  ): readonly RaftRule[] {
    const { program, heap, audit, state: before } = this;
    this.observed += 1;
    loadValues(program, before);
    program.perform(
      'ObserveService',
      heap.model(node),
      heap.str(event),
      this.valueOf(view),
      this.setOf('str', commands),
      this.setOf('str', confirmed),
    );
    if (this.state === before) throw new Error('internal: Observe is not enabled');
    program.assign(this.state);
    const broken = this.rules.filter(({ holds }) => !holds());
    if (isAudited || audit?.mode === 'all')
      for (const rule of this.rules)
        audit?.formula(
          rule,
          !broken.includes(rule),
          rule.isOfStep ? before : this.state,
          this.state,
        );
    return broken.map((rule) => rule.name);
  }

  private holds({ name, nodes, commands }: Goal): boolean {
    const { program, heap } = this;
    loadValues(program, this.state);
    return (
      heap.toText(program.value(name, this.setOf('model', nodes), this.setOf('str', commands))) ===
      'TRUE'
    );
  }

  private setOf(kind: 'model' | 'str', names: readonly string[]): number {
    const values = names.map((name) => this.heap[kind](name));
    return setOf(this.heap, values);
  }

  private valueOf({ term, state, log, commitIndex, members, applied = [] }: View): number {
    const { heap } = this;
    const entries = log.map((entry) =>
      getOrCompute(this.entries, `${entry.term} ${entry.value}`, () =>
        recordOf(heap, { term: heap.int(entry.term), value: heap.str(entry.value) }),
      ),
    );
    const commands = applied.map((command) => heap.str(command));
    const voters = members.map((names) => this.setOf('model', names));
    return recordOf(heap, {
      term: heap.int(term),
      state: heap.str(state),
      log: sequenceOf(heap, entries),
      commitIndex: heap.int(commitIndex),
      applied: sequenceOf(heap, commands),
      members: setOf(heap, voters),
    });
  }
}
