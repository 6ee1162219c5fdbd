/** Records which witnesses a check has found, across its searches, threads and checkpoints. */
import { nth } from '../common/cast.ts';
import { analysisOf } from '../compile/analysis/analysis.ts';
import type { Program } from '../compile/program/program.ts';
import type { Model } from '../semantics/model.ts';
import { FOUND, Observer, STATUSES, type Status } from './observer.ts';
import { type Witness, type Witnesses, witnessesOf } from './witnesses.ts';

/** The status of each witness, as a checkpoint stores it. */
export type SavedWitnesses = Readonly<Record<string, Status>>;

/**
 * The witnesses of a model, and which of them have been found. All searches of one check share it.
 */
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
    return Object.fromEntries(
      this.witnesses.all.map((witness, n) => [keyOf(witness, n), this.status(n)]),
    );
  }

  restore(saved: SavedWitnesses = {}): void {
    this.statuses.set(
      this.witnesses.all.map((witness, n) =>
        STATUSES.indexOf(saved[keyOf(witness, n)] ?? 'unknown'),
      ),
    );
  }

  /** An observer for one search with this program. It is undefined if nothing is left to find. */
  observer(program: Program): Observer | undefined {
    return this.statuses.some((status) => status < FOUND)
      ? new Observer(program, this.witnesses.all, this.statuses)
      : undefined;
  }
}

/** The key includes the location, because another version may number the witnesses differently. */
function keyOf({ kind, time, part }: Witness, n: number): string {
  return `${n} ${kind} ${time} ${part.loc.line}:${part.loc.col}`;
}
