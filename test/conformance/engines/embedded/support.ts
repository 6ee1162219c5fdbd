import {
  type CheckResult,
  type Heap,
  loadModel,
  type Model,
} from '../../../../conformance/checker/published.ts';
import {
  checkInParallel,
  type ParallelOptions,
} from '../../../../conformance/engines/embedded/check.ts';
import { remembering } from '../../../../conformance/engines/embedded/load.ts';

/** A model, and a parallel search that starts all threads at once. */
export interface Loaded {
  readonly model: Model;
  readonly run: (options: ParallelOptions) => CheckResult;
}

export function loaded(body: string, cfg: string, heap?: Heap): Loaded {
  const spec = { path: 'M.tla', text: `---- MODULE M ----\n${body}\n====\n` };
  const config = { path: 'M.cfg', text: cfg };
  const { sources, read } = remembering(spec, config, () => undefined);
  const model = loadModel(spec, config, read, heap);
  return {
    model,
    run: (options) => checkInParallel(model, { ...sources, cwd: '.' }, { alone: 0, ...options }),
  };
}

/**
 * The counts that do not depend on scheduling. Distinct states per action do, so only their sum is
 * included.
 */
export function counts({
  verdict,
  generated,
  distinct,
  depth,
  initial,
  complete,
  actions,
}: CheckResult): unknown {
  const found = actions.reduce((n, a) => n + a.distinct, 0);
  return {
    verdict,
    generated,
    distinct,
    depth,
    initial,
    complete,
    found,
    taken: actions.map((a) => [a.name, a.generated]),
  };
}

/**
 * Creates sequences, sets, records and strings during the search, so threads create the same values
 * concurrently.
 */
export const VALUES = `EXTENDS Naturals, Sequences, TLC
CONSTANT N
VARIABLES log, seen, last
Init == /\\ log = <<>>
        /\\ seen = {}
        /\\ last = [name |-> "none", at |-> 0]
Add(x) == /\\ Len(log) < N
          /\\ log' = Append(log, [value |-> x, after |-> last.name])
          /\\ last' = [name |-> ToString(x) \\o "/" \\o ToString(Len(log)), at |-> Len(log)]
          /\\ UNCHANGED seen
Look(i) == /\\ i \\in DOMAIN log
           /\\ seen' = seen \\cup {<<i, log[i].value>>}
           /\\ UNCHANGED <<log, last>>
Next == (\\E x \\in 1..3 : Add(x)) \\/ (\\E i \\in 1..N : Look(i))
Spec == Init /\\ [][Next]_<<log, seen, last>>
Short == Len(log) <= N
Few == Len(log) < N \\/ seen # {<<i, log[i].value>> : i \\in 1..N} \\/ log[1].value # 3
Grows == [][Len(log') >= Len(log)]_log`;

export const CFG =
  'SPECIFICATION Spec\nCONSTANT N = 5\nCHECK_DEADLOCK FALSE\nINVARIANT Short\nPROPERTY Grows';
