/**
 * `npm start` checks three specifications, replays their traces against the code, and compares
 * every transition. It runs the ordinary commands, and prints one row from the JSON of each.
 */
import { spawnSync } from 'node:child_process';
import { setFlagsFromString } from 'node:v8';
import { CONFORM_FLAGS } from '../conformance/support/v8-flags.ts';
import { ensureBuilt } from './build/ensure.mjs';
import { type Ended, inBackground, lockstep, root } from './start/commands.mjs';
import { lostWriteLines, type TraceState } from './start/lost-write.ts';
import { commandsOf, MISSING_TERM, ORDINARY, PROTOCOLS } from './start/plan.ts';

const TYPED = 'npm run lockstep --';

/** The fields of `--json` that the rows use. */
interface Result {
  readonly outcome: string;
  readonly conclusion: { readonly label: string };
  readonly distinct?: number;
  readonly property?: string;
  readonly trace?: { readonly states: readonly TraceState[] };
  readonly models?: readonly {
    readonly transitions: number;
    readonly traces?: readonly object[];
  }[];
}

const ALL = [...PROTOCOLS.flatMap((one) => Object.values(commandsOf(one))), MISSING_TERM];
/** These go to a second processor. They are half of the work, so both processes end together. */
const APART = ALL.filter((command) => /pull-raft|^(check|replay) paxos/.test(command));
const results = new Map<string, Ended>();

async function resultOf(command: string): Promise<Ended> {
  const isApart = APART.includes(command);
  // Instead of waiting for the other process, this one does its later commands.
  for (const one of isApart ? ALL.filter((other) => !APART.includes(other)) : [command])
    if (!results.has(one)) results.set(one, await lockstep(one));
  const ended = isApart ? (await background)[APART.indexOf(command)] : results.get(command);
  return ended ?? { code: 1, out: '' };
}

/** Runs a command. Unless it ends as expected, its own report is printed and the script fails. */
async function run(
  command: string,
  isExpected: (result: Result) => boolean,
  expectedCode: number = 0,
): Promise<Result> {
  const { code, out } = await resultOf(command);
  const result: Result | undefined = code === expectedCode ? JSON.parse(out) : undefined;
  if (result !== undefined && isExpected(result)) return result;

  console.log(`\n$ ${TYPED} ${command}`);
  spawnSync(process.execPath, ['bin/lockstep.mjs', ...command.split(' ')], {
    cwd: root,
    stdio: 'inherit',
  });
  console.log('\nFAILED  That command did not end as expected, so no further command ran.');
  process.exit(code || 1);
}

function printRow(
  { conclusion }: Result,
  count: number | undefined,
  noun: string,
  command: string,
): void {
  const amount = `${count?.toLocaleString('en-US').padStart(6)} ${noun}`;
  console.log(`${conclusion.label.padEnd(9)} ${amount.padEnd(18)}  ${TYPED} ${command}`);
}

if (process.argv.length > 2) {
  console.error(`npm start takes no arguments. For the commands, run: ${TYPED} --help`);
  process.exit(process.argv.includes('--help') ? 0 : 1);
}
if (!ensureBuilt()) process.exit(1);
const background = inBackground(APART, CONFORM_FLAGS);
for (const flag of CONFORM_FLAGS) setFlagsFromString(flag);

const isExhaustive = ({ outcome }: Result): boolean => outcome === 'exhaustive';
console.log(
  'Check each specification, replay its traces against the code, and compare every transition.',
);
for (const protocol of PROTOCOLS) {
  const { check, replay, conform } = commandsOf(protocol);
  console.log(`\n${protocol.title}${protocol.isScenario ? ', in one scenario' : ''}`);

  const checked = await run(check, isExhaustive);
  printRow(checked, checked.distinct, 'states', check);
  const replayed = await run(replay, ({ outcome }) => outcome === 'tested');
  printRow(replayed, replayed.models?.[0]?.traces?.length, 'traces', replay);
  const compared = await run(conform, isExhaustive);
  printRow(compared, compared.models?.[0]?.transitions, 'transitions', conform);
}

console.log(
  '\nA planted bug, in one scenario: without the term in its reports, pull-based Raft loses a write',
);
const lost = await run(MISSING_TERM, ({ property }) => property === 'CommittedStays', 12);
printRow(lost, lost.distinct, 'states', MISSING_TERM);
for (const line of lostWriteLines(lost.trace?.states ?? [])) console.log(line);

console.log(`
Limits  Each search covers one small model: three servers and few terms, entries and messages.
        A scenario allows only the candidates and messages that it lists, and omits some actions.
        To check either Raft with any candidates and every action, use --model ${ORDINARY}.
        The traces and the property-based tests are only samples. Each command prints its bounds.
PASSED  Code and specification agree within these limits, and the planted bug was found.`);
