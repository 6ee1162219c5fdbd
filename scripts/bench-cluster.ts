/**
 * `npm run bench cluster` compares a local three-node cluster with etcd, using the same clients.
 * docs/reference/benchmarks.md describes the method, and `--write` updates its table.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { commitText, machineText } from './bench/process.ts';
import { median } from './bench/runs.ts';
import { publish } from './bench/tables.ts';
import { type Figures, type Load, type Operation, run } from './cluster-bench/load.ts';
import {
  etcd,
  etcdVersion,
  lockstep,
  type Running,
  type System,
  TOOL_LOAD,
} from './cluster-bench/systems.ts';

const root = fileURLToPath(new URL('..', import.meta.url));
const OPERATIONS: readonly Operation[] = ['put', 'get'];

/** Every cluster runs this load first, so that JIT compilation is not measured. */
const WARM_UP: Load = {
  clients: 50,
  operation: 'put',
  seconds: 5,
  warmUpSeconds: 0,
  keys: 10_000,
  valueLength: 256,
};

interface Measured {
  readonly system: string;
  readonly clients: number;
  readonly operation: Operation;
  readonly figures: Figures;
}

interface Plan {
  readonly systems: readonly System[];
  readonly operations: readonly Operation[];
  readonly clients: readonly number[];
  readonly rounds: number;
  readonly seconds: number;
  /** Whether to run the third-party load generators too. */
  readonly tools: boolean;
}

/** Our own measurements, and the write rates from the third-party load generators. */
interface All {
  readonly own: readonly Measured[];
  readonly tools: readonly { readonly system: string; readonly rate: number }[];
}

/** Each round runs every system once, on an empty disk. The order changes between rounds. */
async function measure(
  { systems, operations, clients, rounds, seconds, tools }: Plan,
  scratch: string,
): Promise<All> {
  const own: Measured[] = [];
  const rates: { system: string; rate: number }[] = [];
  for (let round = 0; round < rounds; round++) {
    const tell = (text: string): void => console.error(`${round + 1}/${rounds} ${text}`);
    for (const system of round % 2 === 0 ? systems : systems.toReversed()) {
      await withCluster(system, scratch, async ({ connect, ports }) => {
        await run(WARM_UP, connect, ports.length);
        for (const operation of operations) {
          for (const count of clients) {
            const load = {
              clients: count,
              operation,
              seconds,
              warmUpSeconds: 2,
              keys: 10_000,
              valueLength: 256,
            };
            const figures = await run(load, connect, ports.length);
            own.push({ system: system.name, clients: count, operation, figures });
            const times = `p50 ${figures.p50.toFixed(2)} ms, p99 ${figures.p99.toFixed(2)} ms`;
            tell(
              `${system.name}: ${operation}, ${count} clients: ${figures.rate.toFixed(0)}/s, ${times}`,
            );
          }
        }
      });
      if (!tools) continue;
      await withCluster(system, scratch, async ({ ports }) => {
        const rate = await system.toolRate(ports);
        rates.push({ system: system.name, rate });
        tell(
          `${system.name}: put, ${TOOL_LOAD.clients} clients of the tool for it: ${rate.toFixed(0)}/s`,
        );
      });
    }
  }
  return { own, tools: rates };
}

/** Starts a fresh cluster, and stops it after `use`. */
async function withCluster(
  system: System,
  scratch: string,
  use: (running: Running) => Promise<void>,
): Promise<void> {
  const data = mkdtempSync(join(scratch, 'data-'));
  const running = await system.start(data);
  try {
    await use(running);
  } finally {
    await running.stop();
    rmSync(data, { recursive: true, force: true });
  }
}

function row(
  all: readonly Measured[],
  system: string,
  clients: number,
  operation: Operation,
): string {
  const of = (name: string): readonly Figures[] =>
    all
      .filter((m) => m.system === name && m.clients === clients && m.operation === operation)
      .map((m) => m.figures);
  const own = of(system);
  const rate = median(own.map((f) => f.rate));
  const ratio = rate / median(of('etcd').map((f) => f.rate));
  const times = [median(own.map((f) => f.p50)), median(own.map((f) => f.p99))].map((t) =>
    t.toFixed(2),
  );
  return `| ${[operation, clients, system, rate.toFixed(0), ...times, Number.isNaN(ratio) ? '' : `${ratio.toFixed(2)}x`].join(' | ')} |`;
}

function toolsTable({ tools }: All, systems: readonly System[]): readonly string[] {
  if (tools.length === 0) return [];
  const rateOf = (name: string): number =>
    median(tools.filter((t) => t.system === name).map((t) => t.rate));
  const rows = systems.map(
    ({ name }) =>
      `| ${name} | ${rateOf(name).toFixed(0)} | ${(rateOf(name) / rateOf('etcd')).toFixed(2)}x |`,
  );
  const { clients, key, value } = TOOL_LOAD;
  const load = `${clients} clients, keys of ${key} bytes, values of ${value} bytes`;
  return [
    '',
    `Writes with \`redis-benchmark\` and \`etcdctl check perf\` (${load}):`,
    '',
    '| system | per second | ratio to etcd |',
    '|---|---:|---:|',
    ...rows,
  ];
}

function figuresText(
  all: All,
  { systems, operations, clients, rounds, seconds }: Plan,
  conditions: readonly string[],
): string {
  const rows = operations.flatMap((operation) =>
    clients.flatMap((count) => systems.map(({ name }) => row(all.own, name, count, operation))),
  );
  const heading = [
    '| operation | clients | system | per second | p50, ms | p99, ms | ratio to etcd |',
    '|---|---:|---|---:|---:|---:|---:|',
  ];
  const said = [
    ...conditions,
    `Medians of ${rounds} interleaved rounds of ${seconds} s each, after a warm-up of 2 s. Before the first round, each cluster serves ${WARM_UP.clients} clients for ${WARM_UP.seconds} s.`,
  ];
  return [
    ...said.map((line) => `- ${line}`),
    '',
    ...heading,
    ...rows,
    ...toolsTable(all, systems),
  ].join('\n');
}

function numbers(text: string): readonly number[] {
  const all = text.split(',').map(Number);
  if (!all.every((n) => Number.isInteger(n) && n > 0))
    throw new Error(`not positive whole numbers: ${text}`);
  return all;
}

async function main(scratch: string): Promise<void> {
  const { values } = parseArgs({
    options: {
      protocols: { type: 'string', default: 'raft,pull-raft,multi-paxos' },
      operations: { type: 'string', default: OPERATIONS.join(',') },
      clients: { type: 'string', default: '1,50,200' },
      rounds: { type: 'string', default: '3' },
      seconds: { type: 'string', default: '5' },
      etcd: { type: 'string', default: 'etcd' },
      bin: { type: 'string', default: join(root, 'dist/conformance/cli/main.js') },
      tools: { type: 'boolean', default: false },
      write: { type: 'boolean', default: false },
    },
  });
  const version = etcdVersion(values.etcd);
  if (version === undefined)
    console.error(`etcd is not measured: there is no program ${values.etcd}.`);
  const ours = values.protocols.split(',').map((protocol) => lockstep(values.bin, protocol));
  const [rounds = 1] = numbers(values.rounds);
  const [seconds = 1] = numbers(values.seconds);
  const systems = version === undefined ? ours : [...ours, etcd(values.etcd)];
  const operations = OPERATIONS.filter((operation) =>
    values.operations.split(',').includes(operation),
  );
  if (operations.length !== values.operations.split(',').length)
    throw new Error(`the operations are ${OPERATIONS.join(' and ')}`);
  const plan: Plan = {
    systems,
    operations,
    clients: numbers(values.clients),
    rounds,
    seconds,
    tools: values.tools,
  };
  const conditions = [
    machineText(),
    `lockstep ${commitText()}, Node ${process.version}; ${version ?? 'no etcd'}`,
  ];
  const text = figuresText(await measure(plan, scratch), plan, conditions);
  publish(text, values.write, 'bench cluster');
}

const scratch = mkdtempSync(join(tmpdir(), 'lockstep-bench-cluster-'));
try {
  await main(scratch);
} catch (error) {
  console.error(error instanceof Error ? error.message : String(error));
  process.exitCode = 1;
} finally {
  rmSync(scratch, { recursive: true, force: true });
}
