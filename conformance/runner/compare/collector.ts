/** Runs the compiled specification, and collects the states that it generates. */
import { loadValues, type Program, type Sink, withPlace } from '../../checker/index.ts';

/** Values of the spec's variables, and their fingerprint. */
export interface SpecState {
  readonly values: readonly number[];
  readonly fpA: number;
  readonly fpB: number;
}

/** Runs compiled code, and adds its current position to an evaluation error. */
export function evaluate<T>(program: Program, run: () => T): T {
  return withPlace(run, () => program.position());
}

export function stateKey({ fpA, fpB }: SpecState): string {
  return `${fpA},${fpB}`;
}

export function isSameState(a: SpecState, b: SpecState): boolean {
  return a.fpA === b.fpA && a.fpB === b.fpB;
}

type Known = (fpA: number, fpB: number) => SpecState | undefined;

/** Passes each generated state to `onState`, with the number of its action instance. */
export class StateCollector implements Sink {
  action = -1;
  readonly steps = false;
  /** If the program generates this state, its values need not be built again. */
  expected: SpecState | undefined;
  private fpA = 0;
  private fpB = 0;
  private readonly program: Program;
  private readonly onState: (state: SpecState, instance: number) => void;
  private readonly known: Known | undefined;

  /** @param known finds a state whose values need not be built again either */
  constructor(
    program: Program,
    onState: (state: SpecState, instance: number) => void,
    known?: Known,
  ) {
    this.known = known;
    this.program = program;
    this.onState = onState;
  }

  offer(fpA: number, fpB: number): boolean {
    const expected = this.expected ?? this.known?.(fpA, fpB);
    if (expected?.fpA === fpA && expected.fpB === fpB) {
      this.onState({ values: expected.values, fpA, fpB }, this.action);
      return false;
    }
    this.fpA = fpA;
    this.fpB = fpB;
    return true;
  }

  take(): void {
    this.onState({ values: this.program.readT(), fpA: this.fpA, fpB: this.fpB }, this.action);
  }
}

export function satisfiesConstraints(program: Program, values: readonly number[]): boolean {
  loadValues(program, values);
  program.assign(values);
  return program.constraints.every((constraint) => constraint.holds());
}
