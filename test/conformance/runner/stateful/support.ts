/** Small specifications and classes for the tests of stateful bindings. */
import { afterAll } from 'vitest';
import type { AnyBinding } from '../../../../conformance/runner/index.ts';
import { projectOf, selectModels } from '../../../../conformance/runner/project/project.ts';
import { verdictLine } from '../../../../conformance/runner/report/verdict.ts';
import type { Adapter, LiveOptions, World } from '../../../../conformance/runner/stateful/index.ts';
import { liveBinding } from '../../../../conformance/runner/stateful/index.ts';
import { compare } from '../../../../conformance/workflows/conform/job.ts';
import {
  overallVerdict,
  type Search,
} from '../../../../conformance/workflows/conform/model-report.ts';
import { untakenIn } from '../../../../conformance/workflows/conform/untaken.ts';
import { conformVerdict } from '../../../../conformance/workflows/conform/verdict.ts';
import { Folder } from '../../cli/support.ts';

export function module(
  name: string,
  body: string,
  constants = '',
  more = '',
): Record<string, string> {
  return {
    [`${name}.tla`]: `---- MODULE ${name} ----\nEXTENDS Integers, Sequences, FiniteSets\n${body}\n====\n`,
    [`${name}.cfg`]: `${constants && `CONSTANTS ${constants}\n`}INIT Init\nNEXT Next\n${more}`,
  };
}

const SPECS = {
  ...module(
    'Counter',
    `VARIABLE x
Init == x = 0
Add == x < 3 /\\ x' = x + 1
Reset == x = 3 /\\ x' = 0
Next == Add \\/ Reset`,
  ),
  ...module('Endless', "VARIABLE x\nInit == x = 0\nAdd == x' = x + 1\nNext == Add"),
  ...module(
    'Bounded',
    "VARIABLE x\nInit == x = 0\nAdd == x' = x + 1\nNext == Add\nSmall == x < 5",
    '',
    'CONSTRAINT Small',
  ),
  ...module(
    'Backup',
    `CONSTANT Item
VARIABLES data, copy
Init == data = {} /\\ copy = {}
Add(x) == x \\notin data /\\ data' = data \\cup {x} /\\ UNCHANGED copy
Save == copy' = data /\\ UNCHANGED data
Next == Save \\/ \\E x \\in Item : Add(x)`,
    'Item = {a, b}',
  ),
  ...module(
    'Pick',
    `VARIABLES x, picks
Init == x \\in {0, 9} /\\ picks = 0
Pick == x = 0 /\\ picks < 2 /\\ picks' = picks + 1 /\\ \\E n \\in 1 .. 3 : x' = n
Drop == x # 0 /\\ picks < 2 /\\ x' = 0 /\\ UNCHANGED picks
Next == Pick \\/ Drop`,
  ),
  ...module(
    'Bank',
    `CONSTANT Client
VARIABLE balance
Init == balance = 0
Deposit(c) == balance < 2 /\\ balance' = balance + 1
Next == \\E c \\in Client : Deposit(c)`,
    'Client = {a, b}',
  ),
  ...module(
    'Cache',
    `VARIABLES stored, cached
Init == stored = 0 /\\ cached = -1
Write == stored = 0 /\\ stored' = 1 /\\ cached' = -1
Read == cached' = stored /\\ UNCHANGED stored
Next == Write \\/ Read`,
  ),
  ...module(
    'Ballot',
    `CONSTANTS Node, Nil
VARIABLES vote, msgs
Init == vote = [i \\in Node |-> Nil] /\\ msgs = {}
Ask(i) == /\\ vote[i] = Nil /\\ vote' = [vote EXCEPT ![i] = i]
          /\\ msgs' = msgs \\cup {[type |-> "ask", from |-> i, to |-> j] : j \\in Node \\ {i}}
Answer(i, j) == /\\ [type |-> "ask", from |-> j, to |-> i] \\in msgs
                /\\ vote[i] \\in {Nil, j}
                /\\ vote' = [vote EXCEPT ![i] = j]
                /\\ msgs' = msgs \\cup {[type |-> "yes", from |-> i, to |-> j]}
Next == \\E i \\in Node : Ask(i) \\/ \\E j \\in Node : Answer(i, j)`,
    'Node = {n1, n2, n3} Nil = Nil',
  ),
};

/** A folder with the specifications, for one test file. */
export function project(): Folder {
  const folder = new Folder();
  folder.write(SPECS);
  afterAll(() => folder.remove());
  return folder;
}

/** The parameters of actions and the constants, without their types. */
type Loose = Record<string, string> & { readonly type: string };

export function check<S>(
  folder: Folder,
  options: LiveOptions & (Adapter<S, Loose, Record<string, string[]>> | { command: string[] }),
  task?: Search,
) {
  return conform(folder, () => liveBinding(options), task);
}

export async function conform(
  { path }: Folder,
  binding: () => AnyBinding,
  task: Search = { mode: 'exhaustive', maxStates: undefined },
) {
  const bound = projectOf([binding()], path);
  const [selected] = selectModels(bound, undefined, false);
  if (selected === undefined) throw new Error('no model');
  const job = {
    argument: '',
    cwd: path,
    colors: false,
    coverage: false,
    exports: true,
    task,
  };
  const warnings: string[] = [];
  const { reports: models, paths } = await compare(bound, selected, job, {
    warn: (text) => void warnings.push(text),
    progress() {},
  });
  const [report] = models;
  if (report === undefined) throw new Error('no report');
  const overall = overallVerdict(models);
  const untaken = untakenIn(models, false);
  const judged = conformVerdict({
    ...overall,
    models,
    task,
    untaken,
    coverage: undefined,
    command: '',
  });
  const isOpen = overall.verdict === 'identical' && judged.exitCode !== 0;
  return {
    ...report,
    verdict: isOpen ? 'incomplete' : overall.verdict,
    claim: verdictLine(judged),
    gaps: judged.gaps.map(({ of, name }) => `${of} ${name}`),
    warnings,
    paths: paths?.map((line) => JSON.parse(line)),
  };
}

export class Counter {
  x = 0;

  add() {
    if (this.x < 3) this.x += 1;
  }

  reset() {
    if (this.x === 3) this.x = 0;
  }
}

export function step(c: Counter, { type }: { readonly type: string }): void {
  if (type === 'Add') c.add();
  else c.reset();
}

type Handler<S> = (system: S, action: Loose, world: World) => unknown;

/** The handlers for Counter.tla, if one function takes both actions. */
export function both<S = Counter>(handler: Handler<S>): Record<'Add' | 'Reset', Handler<S>> {
  return { Add: handler, Reset: handler };
}

export const counter = {
  spec: 'Counter.tla',
  create: () => new Counter(),
  handlers: { Add: (c: Counter) => c.add(), Reset: (c: Counter) => c.reset() },
  read: ({ x }: Counter) => ({ x }),
};
