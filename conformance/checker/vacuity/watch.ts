/** Looks for witnesses during a search. Each one is compiled when it is first needed, and is evaluated only until it is found. */
import { nth } from '../common/cast.ts';
import { analysisOf } from '../compile/analysis.ts';
import { LayoutMismatch } from '../compile/layout.ts';
import type { Program } from '../compile/program.ts';
import { attempt } from '../compile/tentative.ts';
import type { Model } from '../semantics/model.ts';
import { Heap, NONE } from '../values/heap.ts';
import { type Time, type Witness, type Witnesses, witnessesOf } from './witnesses.ts';

/** `unknown` means that the search resumed a checkpoint without this witness. A witness is `dropped` if it has effects, or if evaluating it fails. */
const STATUSES = ['absent', 'unknown', 'found', 'dropped'] as const;
export type Status = (typeof STATUSES)[number];
const UNKNOWN = STATUSES.indexOf('unknown');
const FOUND = STATUSES.indexOf('found');
const DROPPED = STATUSES.indexOf('dropped');

/** The status of each witness, as a checkpoint stores it. */
export type SavedWitnesses = Readonly<Record<string, Status>>;

/** The witnesses of a model, and which of them have been found. All searches of one check share it. */
export class Watch {
  readonly witnesses: Witnesses;
  private statuses: Uint8Array;

  /** @param shared the result of `share` in another thread */
  constructor(model: Model, shared?: Uint8Array) {
    this.witnesses = witnessesOf(model, analysisOf(model));
    this.statuses = shared ?? new Uint8Array(this.witnesses.all.length);
  }

  status(n: number): Status {
    return nth(STATUSES, this.statuses[n] as number);
  }

  /** Moves the statuses to shared memory. Call it before `observer`. */
  share(): Uint8Array {
    const shared = new Uint8Array(new SharedArrayBuffer(this.statuses.length));
    shared.set(this.statuses);
    this.statuses = shared;
    return shared;
  }

  save(): SavedWitnesses {
    return Object.fromEntries(this.witnesses.all.map((witness, n) => [keyOf(witness, n), this.status(n)]));
  }

  restore(saved: SavedWitnesses = {}): void {
    this.statuses.set(this.witnesses.all.map((witness, n) => STATUSES.indexOf(saved[keyOf(witness, n)] ?? 'unknown')));
  }

  /** An observer for one search with this program. It is undefined if nothing is left to find. */
  observer(program: Program): Observer | undefined {
    return this.statuses.some((status) => status < FOUND) ? new Observer(program, this.witnesses.all, this.statuses) : undefined;
  }
}

/** The key includes the location, because another version may number the witnesses differently. */
function keyOf({ kind, time, part }: Witness, n: number): string {
  return `${n} ${kind} ${time} ${part.loc.line}:${part.loc.col}`;
}

/** A witness that has not been found yet. */
interface Sought {
  readonly n: number;
  readonly witness: Witness;
  /** The variables that it reads. */
  readonly variables: readonly number[];
  isAbsent: (() => boolean) | undefined;
  evaluations: number;
}

/** Evaluates the missing witnesses in the next state of a program, or in the step to it. */
export class Observer {
  private readonly program: Program;
  private readonly statuses: Uint8Array;
  private readonly sought: Record<Time, readonly Sought[]>;
  private readonly optimizeAt: number;

  constructor(program: Program, witnesses: readonly Witness[], statuses: Uint8Array) {
    this.program = program;
    this.statuses = statuses;
    this.optimizeAt = Heap.thresholdsOf(program.model.heap).witnessEvaluations;
    const analysis = analysisOf(program.model);
    const all = witnesses.map((witness, n): Sought => {
      if (analysis.shows(witness.absent)) statuses[n] = DROPPED;
      return { n, witness, variables: analysis.variables(witness.absent), isAbsent: undefined, evaluations: 0 };
    });
    const at = (time: Time): readonly Sought[] => all.filter(({ witness }) => witness.time === time);
    this.sought = { initial: at('initial'), state: at('state'), step: at('step') };
    // The program skips a step to a known state if it cannot violate an action property, but such a step can be a witness.
    const { moves } = program.state;
    if (this.sought.step.length > 0) program.state.moves = () => this.sought.step.length > 0 || moves();
  }

  /** @param isExplored whether the state is within the constraints */
  state(isInitial: boolean, isExplored: boolean): void {
    if (isInitial) this.look('initial', true, isExplored);
    if (this.sought.state.length > 0) this.look('state', isInitial, isExplored);
  }

  step(): void {
    if (this.sought.step.length > 0) this.look('step', true, true);
  }

  /** @param isFirst whether no predecessor has been examined */
  private look(time: Time, isFirst: boolean, isExplored: boolean): void {
    const { statuses } = this;
    const sought = this.sought[time];
    let isAnyOver = false;
    for (let i = 0; i < sought.length; i++) {
      const one = nth(sought, i);
      const { n, witness } = one;
      if ((statuses[n] as number) <= UNKNOWN && (isExplored || !witness.isTemporal) && (isFirst || this.isChanged(one))) this.seek(one);
      isAnyOver ||= (statuses[n] as number) >= FOUND;
    }
    if (isAnyOver) this.sought[time] = sought.filter(({ n }) => (statuses[n] as number) < FOUND);
  }

  private isChanged({ variables }: Sought): boolean {
    const { changed } = this.program.state;
    for (let i = 0; i < variables.length; i++) if (changed[variables[i] as number] !== 0) return true;
    return false;
  }

  private seek(one: Sought): void {
    const { statuses, program } = this;
    const { implied } = one.witness;
    for (let i = 0; i < implied.length; i++) {
      const status = statuses[implied[i] as number];
      if (status === DROPPED) statuses[one.n] = DROPPED;
      if (status !== FOUND) return;
    }
    try {
      if (one.isAbsent === undefined || one.evaluations === this.optimizeAt) one.isAbsent = this.compiled(one);
      one.evaluations += 1;
      const isAbsent = one.isAbsent === undefined ? NONE : attempt(program.model, one.isAbsent);
      if (isAbsent !== true) statuses[one.n] = isAbsent === false ? FOUND : DROPPED;
    } catch (error) {
      // ENABLED may build a state that the layout cannot store.
      if (!(error instanceof LayoutMismatch)) throw error;
      statuses[one.n] = DROPPED;
    }
  }

  private compiled({ witness, evaluations }: Sought): (() => boolean) | undefined {
    const { program } = this;
    const { heap } = program.model;
    const { kind, part, absent, time } = witness;
    const compiled = attempt(program.model, () => {
      // Most sets are constants, and need no code.
      const set = kind === 'set' ? program.constant(part) : undefined;
      if (set !== undefined && heap.isSet(set) && heap.isSettled(set) && heap.size(set) > 0) return () => false;
      return program.predicate(absent, time === 'step' ? 'S' : 'T', evaluations >= this.optimizeAt);
    });
    return typeof compiled === 'function' ? compiled : undefined;
  }
}
