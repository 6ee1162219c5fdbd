/** The groups of options and the examples in each command's help. */

import type { Command, Option } from 'commander';
import { lockstepCommand } from '../../support/index-node.ts';

/** The names of options, by their heading. */
type Groups = Readonly<Record<string, string>>;

const MODEL =
  'model config init next formula invariant inv property constant no-deadlock library allow-io skip-java';

const COVERAGE = 'coverage require-coverage require-decisive require-pairs fail-on-vacuity accept';

/** These follow a command's own groups, and take the options that it has not listed. */
const SHARED_GROUPS: Groups = {
  Coverage: COVERAGE,
  'Limits and speed':
    'max-states max-depth time-limit mutant-seconds workers memory checkpoint resume cache shard',
  Output:
    'json reporter report quiet verbose whole-states trace trace-out out export markdown explorer exit-code prints',
};

/** A command that is not listed has too few options to group. */
const GROUPS: Readonly<Record<string, Groups>> = {
  check: {
    'What to check': `${MODEL} parse-only include audit`,
    'Random runs': 'runs depth guided rare seed',
    'TLC and Apalache': 'engine distributed host port length cinit features',
  },
  crosscheck: { 'What to compare': 'engines size config library length graphs' },
  pcal: {
    Fairness: 'wf sf wf-next nof termination',
    Translation: 'label label-root no-done-disjunct line-width',
    Files: 'nocfg noold check',
  },
  explore: {
    'What to open':
      'last story without-rule model config constant mutant at differs call detail code',
    'For a specification': MODEL,
    'The page': 'port open out',
  },
  init: {
    'A new project': 'example from live raft language',
    'A workflow for CI': 'ci accept trial-seconds',
  },
  conform: {
    'What to compare': 'model config constant mode audit',
    'Random runs': 'runs depth seed',
    'Recorded traces': 'traces accept',
  },
  replay: {
    'What to compare': 'model config constant accept',
    'Generating traces': 'engine runs depth seed trace-out',
  },
  mutate: {
    'What to mutate': 'only files generated specification since',
    'How to judge': 'model config constant trust-known verdicts-only min-score accept',
    'For a specification': `${MODEL} kinds modules max-states time-limit whole-states seed`,
  },
  review: { 'What to review': 'binding model quick accept' },
  merge: {},
  codegen: {
    'The types': 'model config constant library live check',
    Apalache: 'engine next features',
  },
  simulate: {
    'Random runs': 'runs seed steps without validate minimize',
    'The cluster': 'nodes machine groups',
  },
  validate: {
    'The specification': 'spec config library one-behaviour unlogged',
    'Reading the logs': 'from field action',
    'What to leave out': 'ignore skip skip-list exclude accept',
    'Several logs': 'separate merge skew time server zone',
  },
  lab: {
    Schedules: 'runs seed schedule no-snapshots no-restarts no-commands',
    Rules: 'reader level accept',
  },
  cluster: {
    'The cluster': 'nodes protocol groups lease-reads accept-quorum',
    'Data and ports': 'data replace resp-port http-port',
  },
  node: {
    'This server': 'name peers data config resp-port http-port host listen',
    'The cluster': 'cluster protocol members groups boundaries accept-quorum sync-from',
    'First start and recovery': 'bootstrap no-bootstrap new recover-without',
    Security: 'key-file tls-cert tls-key tls-ca users password-file insecure insecure-peers',
    Timing: 'heartbeat election lease-reads clock-drift',
  },
};

/** Arguments, by their purpose. The other commands have longer examples in their own files. */
const EXAMPLES: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  check: {
    'Search every state of the model in Pool.cfg': 'Pool.tla',
    'Sample a larger model': 'Pool.tla --constant Size=9 --runs 1000',
    'Check every model in a folder': 'spec/',
    "Check Lockstep's own Paxos": 'paxos --model small',
  },
  crosscheck: { 'Get a second opinion from TLC': 'Pool.tla --engines embedded,tlc' },
  explore: { 'Step through your specification': 'Pool.tla --open' },
  init: {
    'Start from a small example': 'my-protocol',
    'Start from your specification': 'my-pool --from Pool.tla --live',
  },
  conform: {
    'Compare your code with its specification in every state': 'pool.binding.ts',
    'Sample a model that is too large to search': 'pool.binding.ts --runs 100',
    "Check Lockstep's own Raft": 'basic-raft --model two-terms',
  },
  mutate: {
    'Test whether the properties notice a wrong specification': 'Pool.tla',
    'Test whether conform notices wrong code': 'pool.binding.ts --files pool.ts',
  },
  review: {
    'List the steps that changed since main': 'main',
    'Test your uncommitted edit in seconds': 'HEAD --quick',
  },
  merge: { 'Combine the results of all shards': 'lockstep-shards' },
  codegen: { 'Write the types for a stateful binding': 'Pool.tla --live --out types.ts' },
  simulate: {
    'Run 20 clusters under faults': 'raft --runs 20',
    'Repeat one run, and shrink it if it fails': 'raft --seed 7 --minimize',
  },
  validate: {
    "Check your program's JSON log": 'app.log --spec Pool.tla',
    "Check the trace logs of Lockstep's servers": 'logs/',
  },
  lab: { 'Test a solution that has no snapshots yet': '6.5840 --no-snapshots' },
  cluster: { 'Run three servers, and keep their data': '--nodes 3 --data data' },
  engines: { 'Install TLC': 'install tlc', 'See what is installed': 'doctor' },
};

/** A command's options by heading, in the order of the help. */
export function groupedOptions<T extends Pick<Option, 'name'>>(
  command: Command,
  options: readonly T[],
): Map<string, T[]> {
  const own = GROUPS[command.name()];
  const groups = Object.entries(own === undefined ? {} : { ...own, ...SHARED_GROUPS });
  const rest = own === undefined ? 'Options' : 'Other options';
  const headingOf = (option: T): string =>
    groups.find(([, names]) => names.split(' ').includes(option.name()))?.[0] ?? rest;

  const grouped = new Map<string, T[]>();
  for (const heading of [...groups.map(([title]) => title), rest]) {
    const members = options.filter((option) => headingOf(option) === heading);
    if (members.length > 0) grouped.set(`${heading}:`, members);
  }
  return grouped;
}

export function completeHelp(command: Command): void {
  const name = command.name();
  // Commander would order the groups by their first option. These commands have no subcommands, so
  // the only items to group are options.
  if (name in GROUPS)
    command.configureHelp({
      ...command.configureHelp(),
      groupItems: (_, visible) => groupedOptions(command, visible),
    });

  const examples = Object.entries(EXAMPLES[name] ?? {}).map(
    ([purpose, words]) => `  # ${purpose}\n  ${lockstepCommand()} ${name} ${words}`,
  );
  if (examples.length > 0) command.addHelpText('after', `\nExamples:\n${examples.join('\n')}`);
}
