/**
 * `npm run bench-library` compares `replicate` with SET on a local `lockstep cluster`, under the same load. docs/benchmarks.md describes the method, and
 * `--write` updates its table.
 */
import { type ChildProcess, fork } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { commitText, machineText } from './bench/process.ts';
import { median } from './bench/runs.ts';
import { replaceFigures } from './bench/tables.ts';
import { type Figures, type Load, run } from './cluster-bench/load.ts';
import type { Setup } from './cluster-bench/member.ts';
import { freePorts, lockstep, stopped } from './cluster-bench/systems.ts';

const root = fileURLToPath(new URL('..', import.meta.url));
const PAGE = join(root, 'docs/benchmarks.md');
const NAMES = ['a', 'b', 'c'];
/** Multiples of three, so that every node has the same number. */
const CLIENTS = [3, 51, 201];
const WARM_UP: Load = { clients: 51, operation: 'put', seconds: 3, warmUpSeconds: 0, keys: 10_000, valueLength: 256 };

interface Cluster {
  /** Commands a second. */
  rate(load: Load): Promise<number>;
  stop(): Promise<void>;
}

interface Contender {
  readonly name: string;
  readonly clients: readonly number[];
  start(scratch: string): Promise<Cluster>;
}

const STORE: Contender = {
  name: '`lockstep cluster`, `SET`',
  clients: CLIENTS,
  start: async (scratch) => {
    const { connect, ports, stop } = await lockstep(join(root, 'dist/conformance/cli/main.js'), 'raft').start(scratch);
    return { rate: async (load) => (await run(load, connect, ports.length)).rate, stop };
  },
};

/** The next message of a member. @throws Error if the member ends first */
function answerOf(child: ChildProcess): Promise<Figures> {
  return new Promise((resolve, reject) => {
    const ended = (code: number | null): void => reject(new Error(`a member ended with ${code}`));
    child.once('exit', ended).once('message', (figures: Figures) => {
      child.off('exit', ended);
      resolve(figures);
    });
  });
}

function library(name: string, state: Setup['state'], clients: readonly number[] = CLIENTS): Contender {
  const start = async (scratch: string): Promise<Cluster> => {
    const [folder, first] = [mkdtempSync(join(scratch, 'library-')), await freePorts(NAMES.length)];
    const members = Object.fromEntries(NAMES.map((member, n) => [member, `127.0.0.1:${first + n}`]));
    const children = NAMES.map((member) => {
      const setup: Setup = {
        state,
        name: member,
        members,
        data: join(folder, member),
        keys: WARM_UP.keys,
        valueLength: WARM_UP.valueLength,
      };
      return fork(join(root, 'scripts/cluster-bench/member.ts'), [JSON.stringify(setup)]);
    });
    await Promise.all(children.map(answerOf));
    const rate = async (load: Load): Promise<number> => {
      const share = load.clients / NAMES.length;
      for (const [n, child] of children.entries()) child.send({ ...load, clients: share, firstClient: n * share });
      return (await Promise.all(children.map(answerOf))).reduce((sum, figures) => sum + figures.rate, 0);
    };
    const stop = async (): Promise<void> => {
      await Promise.all(children.map(stopped));
      rmSync(folder, { recursive: true, force: true });
    };
    return { rate, stop };
  };
  return { name, clients, start };
}

const CONTENDERS: readonly Contender[] = [
  STORE,
  library('library, `Map` with a codec', 'map'),
  library('library, JSON, a tree with 10 branches at each level', 'tree'),
  library('library, JSON, 100 objects of 100 keys', 'nested'),
  // With more clients, one command takes about as long as a round.
  library('library, JSON, one object of 10,000 keys', 'flat', CLIENTS.slice(0, 1)),
];

interface Measured {
  readonly contender: Contender;
  readonly clients: number;
  readonly rate: number;
}

/** Each round runs every contender once, on an empty disk. The order changes between rounds. */
async function measure(rounds: number, seconds: number, scratch: string): Promise<readonly Measured[]> {
  const all: Measured[] = [];
  for (let round = 0; round < rounds; round++) {
    for (const contender of round % 2 === 0 ? CONTENDERS : CONTENDERS.toReversed()) {
      const cluster = await contender.start(scratch);
      try {
        await cluster.rate({ ...WARM_UP, clients: Math.min(WARM_UP.clients, Math.max(...contender.clients)) });
        for (const clients of contender.clients) {
          const rate = await cluster.rate({ ...WARM_UP, clients, seconds, warmUpSeconds: 1 });
          all.push({ contender, clients, rate });
          console.error(`${round + 1}/${rounds} ${contender.name}, ${clients} clients: ${rate.toFixed(0)}/s`);
        }
      } finally {
        await cluster.stop();
      }
    }
  }
  return all;
}

function table(all: readonly Measured[]): readonly string[] {
  const rateOf = (contender: Contender, clients: number): number =>
    median(all.filter((m) => m.contender === contender && m.clients === clients).map(({ rate }) => rate));
  const cell = (contender: Contender, clients: number): string =>
    contender.clients.includes(clients)
      ? `${rateOf(contender, clients).toFixed(0)} (${(rateOf(contender, clients) / rateOf(STORE, clients)).toFixed(2)}x)`
      : 'not measured';
  return [
    `| commands per second (ratio to \`SET\`) | ${CLIENTS.map((clients) => `${clients} clients`).join(' | ')} |`,
    `|---|${'---:|'.repeat(CLIENTS.length)}`,
    ...CONTENDERS.map((contender) => `| ${contender.name} | ${CLIENTS.map((clients) => cell(contender, clients)).join(' | ')} |`),
  ];
}

const { values } = parseArgs({
  options: {
    rounds: { type: 'string', default: '3' },
    seconds: { type: 'string', default: '3' },
    write: { type: 'boolean', default: false },
  },
});
const [rounds, seconds] = [Number(values.rounds), Number(values.seconds)];
if (![rounds, seconds].every((n) => Number.isInteger(n) && n > 0)) throw new Error('--rounds and --seconds take positive whole numbers');
const scratch = mkdtempSync(join(tmpdir(), 'lockstep-bench-library-'));
try {
  const text = [
    `- ${machineText()}`,
    `- lockstep ${commitText()}, Node ${process.version}`,
    `- Medians of ${rounds} interleaved rounds of ${seconds} s each, after a warm-up of 1 s. Before the first round, each cluster runs for ${WARM_UP.seconds} s.`,
    '',
    ...table(await measure(rounds, seconds, scratch)),
  ].join('\n');
  console.log(text);
  if (values.write) writeFileSync(PAGE, replaceFigures(readFileSync(PAGE, 'utf8'), text, 'bench-library'));
} finally {
  rmSync(scratch, { recursive: true, force: true });
}
