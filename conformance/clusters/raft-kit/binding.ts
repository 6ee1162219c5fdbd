/** `raftBinding`, which binds one node of any Raft. */
import { usageError } from '../../checker/index.ts';
import {
  type Accepted,
  type AnyBinding,
  BindingError,
  checkedAcceptances,
  erased,
  suggestion,
} from '../../runner/index.ts';
import {
  ACCEPT,
  ChildDriver,
  COMMAND,
  type Command,
  type FieldRule,
  FUNCTION,
  fieldProblems,
  oneOf,
  TIMEOUT,
} from '../../runner/index-node.ts';
import type { RaftAdapter } from './adapter.ts';
import { childNodes } from './child-nodes.ts';
import type { Faults } from './cluster.ts';
import { InProcessNodes } from './in-process.ts';
import { specPath } from './judge.ts';
import type { Nodes } from './nodes.ts';
import { type RaftRule, RULES } from './rules.ts';
import { MAX_NODES, parseSchedule, type Schedule } from './schedule.ts';

/** The options for a node in any language. */
export interface RaftOptions {
  /** The name in reports. The default is `my-raft`. */
  readonly protocol?: string | undefined;
  /**
   * `safety` (the default) checks Figure 3 and progress. `steps` also checks each step against the
   * log-level specification.
   */
  readonly level?: 'safety' | 'steps' | undefined;
  /** The gaps that do not make a check incomplete. The rules in `broken` are only counted. */
  readonly accept?: Accepted | undefined;
  /**
   * `lossy` (the default) loses, delays, reorders and duplicates messages. `ordered` only loses and
   * delays them, as reconnecting TCP does.
   */
  readonly network?: 'lossy' | 'ordered' | undefined;
  /** Set it to false if a lossy network never duplicates a message. */
  readonly duplicates?: boolean | undefined;
  /** Set it to false if the node stores nothing. In JavaScript, restarts also need `restart`. */
  readonly restarts?: boolean | undefined;
  /**
   * Whether an async handler may start before the previous one has finished. Set it to false if
   * your transport awaits each handler. The default is true.
   */
  readonly overlaps?: boolean | undefined;
  /**
   * Whether the nodes' own timers must bring progress and keep a leader, when all run on one clock
   * (`RecoversInTime` and `LeaderStays`). The default is true.
   */
  readonly sharedClock?: boolean | undefined;
  /** Set it to false if `read` cannot return `applied`. The state machine is then not checked. */
  readonly applied?: boolean | undefined;
  /** The sizes of the clusters. The default is 3, 4 and 5. */
  readonly nodes?: readonly number[] | undefined;
  /** The number of planned schedules to generate. */
  readonly runs?: number | undefined;
  /**
   * The number of long schedules for each planned one. The default is from 1/12 to 2, and higher
   * for nodes whose steps are cheap.
   */
  readonly longRatio?: number | undefined;
  /** Schedules from earlier reports, which run first. */
  readonly schedules?: readonly string[] | undefined;
  /** The number of seconds after which a step counts as stuck. The default is 10. */
  readonly timeout?: number | undefined;
  /**
   * Set by `lockstep lab`, which writes the binding itself. Reports then suggest this command with
   * options, and no edits of the binding.
   */
  readonly commandLine?: string | undefined;
  /** Set it to false to test only elections. The nodes then get no commands. */
  readonly commands?: boolean | undefined;
}

/** The options, with their defaults filled in. */
export interface Kit {
  readonly level: 'safety' | 'steps';
  readonly accept: readonly RaftRule[];
  readonly faults: Faults;
  /** Set if the nodes cannot restart, and the binding does not turn restarts off. */
  readonly lacksRestart?: boolean;
  /** Set if the binding says that `read` need not return `applied`. */
  readonly excusesApplied?: boolean;
  readonly electsOnly?: boolean;
  readonly sharedClock?: boolean | undefined;
  readonly longRatio?: number | undefined;
  readonly sizes: readonly number[];
  readonly schedules: readonly Schedule[];
  /** Set if the only schedule comes from the options of a test, and not from the binding. */
  readonly isScheduleOfTest?: boolean;
  readonly isChild: boolean;
  readonly command?: readonly string[];
  readonly commandLine?: string | undefined;
  start(root: string): Nodes;
}

export interface RaftBinding extends AnyBinding {
  readonly kit: Kit;
}

const RUNS = 2000;
const STEPS = 100;
/** Most bugs need only three nodes, and show sooner with them. */
const SIZES: readonly number[] = [3, 3, 5, 3, 4, 5];

/**
 * Binds a node `N` with messages `M`.
 * @throws BindingError if a field is missing or misspelled
 * @example
 * import { expectLockstep } from 'lockstep-consensus/vitest';
 *
 * // This node is wrong, because it becomes leader without votes.
 * const binding = raftBinding({
 *   create: () => ({ term: 0, role: 'follower', log: [], commitIndex: 0 }),
 *   tick: (node) => Object.assign(node, { term: node.term + 1, role: 'leader' }),
 *   deliver: () => {},
 *   submit: () => {},
 *   read: (node) => node,
 * });
 * await expectLockstep(binding).catch((error: Error) => {
 *   console.log(error.message.includes('ElectionSafety')); // => true
 * });
 */
export function raftBinding<N, M = unknown>(
  options: RaftOptions & (RaftAdapter<N, M> | Command),
): RaftBinding {
  const { protocol = 'my-raft', level = 'safety', accept, network, timeout = 10 } = options;
  const { overlaps = true, sharedClock = true } = options;
  if (Array.isArray(accept))
    throw usageError(
      `accept lists names for each kind of gap. For rules, write "accept": ${JSON.stringify({ broken: accept })}`,
    );
  const isChild = 'command' in options;
  const problems = fieldProblems(
    options,
    isChild ? OF_COMMAND : OF_ADAPTER,
    isChild ? ['command'] : ['create', 'deliver', 'submit', 'read'],
  );
  if (problems.length > 0) throw new BindingError(String(protocol), problems);
  const canRestart = isChild || options.restart !== undefined;
  if (options.restarts === true && !canRestart)
    throw usageError('restarts needs the function `restart` in the binding');
  if (options.duplicates === true && network === 'ordered')
    throw usageError("duplicates needs network: 'lossy'");
  const kit: Kit = {
    level,
    accept: acceptedRules(protocol, accept),
    faults: {
      isOrdered: network === 'ordered',
      duplicates: options.duplicates ?? network !== 'ordered',
      restarts: options.restarts ?? canRestart,
      overlaps,
    },
    lacksRestart: !canRestart && options.restarts !== false,
    excusesApplied: options.applied === false,
    electsOnly: options.commands === false,
    sharedClock,
    longRatio: options.longRatio,
    sizes: options.nodes ?? SIZES,
    schedules: (options.schedules ?? []).map(parseSchedule),
    isChild,
    ...(isChild && { command: options.command }),
    commandLine: options.commandLine,
    start: (root) =>
      isChild
        ? childNodes(
            new ChildDriver(options.command, {
              constants: { peers: [] },
              actions: [],
              root,
              timeout,
            }),
            overlaps,
          )
        : new InProcessNodes(options, timeout),
  };
  const refuse = (): never => {
    throw usageError(
      `${protocol} is a binding of the Raft kit, which only \`lockstep conform\` and \`expectLockstep\` can run`,
    );
  };
  const model = {
    name: level,
    config: '',
    size: 'walks',
    walks: { count: options.runs ?? RUNS, depth: STEPS },
  } as const;
  return {
    ...erased({
      protocol,
      spec: specPath(),
      models: [model],
      accept,
      sides: refuse,
      source: refuse,
    }),
    kit,
  };
}

/** @throws TlaError */
function acceptedRules(protocol: string, accept: Accepted | undefined): readonly RaftRule[] {
  const { broken = [] } = checkedAcceptances(
    accept,
    'binding',
    `\`accept\` of the binding ${protocol}`,
  );
  return broken.map((name) => {
    const rule = RULES.find((known) => known === name);
    if (rule !== undefined) return rule;
    throw usageError(
      `accept names ${name}, which is not a rule of the Raft kit${suggestion(name, RULES)}`,
    );
  });
}

export function isRaftBinding(binding: AnyBinding): binding is RaftBinding {
  return 'kit' in binding;
}

/** A binding that runs only this schedule. */
export function withSchedule(binding: AnyBinding, schedule: string): RaftBinding {
  if (!isRaftBinding(binding)) throw usageError('`schedule` needs a binding from raftBinding');
  const models = binding.models.map((model) => ({ ...model, walks: { count: 0, depth: STEPS } }));
  return {
    ...binding,
    models,
    kit: { ...binding.kit, schedules: [parseSchedule(schedule)], isScheduleOfTest: true },
  };
}

const isSize = (x: unknown): boolean =>
  Number.isInteger(x) && Number(x) >= 2 && Number(x) <= MAX_NODES;
const STRINGS: FieldRule = [
  'a list of strings',
  (x) => Array.isArray(x) && x.every((item) => typeof item === 'string'),
];

const COMMON: Readonly<Record<keyof RaftOptions, FieldRule>> = {
  protocol: ['a name', (x) => typeof x === 'string' && x !== ''],
  level: oneOf('safety', 'steps'),
  accept: ACCEPT,
  network: oneOf('lossy', 'ordered'),
  duplicates: oneOf(true, false),
  restarts: oneOf(true, false),
  commands: oneOf(true, false),
  overlaps: oneOf(true, false),
  sharedClock: oneOf(true, false),
  applied: oneOf(true, false),
  nodes: [
    `a list of numbers from 2 to ${MAX_NODES}`,
    (x) => Array.isArray(x) && x.length > 0 && x.every(isSize),
  ],
  runs: ['a whole number', (x) => Number.isSafeInteger(x) && Number(x) >= 0],
  longRatio: ['a number from 0 to 1000', (x) => typeof x === 'number' && x >= 0 && x <= 1000],
  schedules: STRINGS,
  timeout: TIMEOUT,
  commandLine: ['a string', (x) => typeof x === 'string'],
};
const OF_COMMAND = { ...COMMON, kit: oneOf('raft'), command: COMMAND };
const FUNCTIONS = [
  'create',
  'deliver',
  'submit',
  'read',
  'tick',
  'restart',
  'teardown',
  'query',
  'transfer',
  'compact',
  'reconfigure',
];
const OF_ADAPTER = {
  ...COMMON,
  acknowledges: oneOf(true, false),
  ...Object.fromEntries(FUNCTIONS.map((name) => [name, FUNCTION])),
};
