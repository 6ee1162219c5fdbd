/** Writes the inputs of the product's benchmark into copies of the user's project in `project/`. */
import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

const SOURCES = fileURLToPath(new URL('project', import.meta.url));
const TSX = fileURLToPath(new URL('../../node_modules/tsx', import.meta.url));

export class Project {
  readonly folder: string;
  /** The built command, without the check that a clone makes for changed sources. */
  readonly bin: string;

  /** @param root a built clone of Lockstep */
  constructor(root: string, folder: string) {
    this.folder = folder;
    this.bin = join(root, 'dist/conformance/cli/main.js');
    cpSync(SOURCES, folder, { recursive: true });
    this.write('package.json', '{ "type": "module" }\n');
    this.write('.gitignore', 'node_modules\n');
    this.write('Warehouse.cfg', warehouse(2, 5));
    mkdirSync(join(folder, 'node_modules'));
    symlinkSync(root, join(folder, 'node_modules/lockstep-consensus'));
    symlinkSync(TSX, join(folder, 'node_modules/tsx'));
  }

  write(file: string, text: string): void {
    mkdirSync(dirname(join(this.folder, file)), { recursive: true });
    writeFileSync(join(this.folder, file), text);
  }

  read(file: string): string {
    return readFileSync(join(this.folder, file), 'utf8');
  }

  /** @throws Error if the command fails */
  run(program: 'lockstep' | 'git', words: string): string {
    const [command, ...first] = program === 'git' ? ['git'] : [process.execPath, this.bin];
    return execFileSync(command ?? program, [...first, ...words.split(' ')], {
      cwd: this.folder,
      encoding: 'utf8',
      stdio: 'pipe',
    });
  }
}

export interface Input {
  readonly unit: string;
  /** The small and the large argument of `write`. */
  readonly scales: readonly [number, number];
  /** @returns the size in units, if that is not the scale itself */
  write(project: Project, scale: number): number | undefined;
}

const range = (count: number): readonly number[] => Array.from({ length: count }, (_, n) => n + 1);
const names = (prefix: string, count: number): string => `{${range(count).map((n) => prefix + n)}}`;

function warehouse(orders: number, capacity: number): string {
  return `CONSTANTS Order = ${names('o', orders)} Item = {i1, i2} Capacity = ${capacity}
INIT Init NEXT Next INVARIANTS InStock PaidAreQueued\n`;
}

function counted(unit: string, small: number, write: (p: Project, n: number) => unknown): Input {
  return { unit, scales: [small, 10 * small], write: (project, n) => void write(project, n) };
}

function model(name: string, scales: Input['scales'], config: (scale: number) => string): Input {
  return {
    unit: 'states',
    scales,
    write(project, scale) {
      project.write(`${name}.cfg`, config(scale));
      return JSON.parse(project.run('lockstep', `check ${name}.tla --json`)).distinct;
    },
  };
}

/** The warehouse with two capacities, of which the second gives about ten times the states. */
export const states = (orders: number, capacities: Input['scales']): Input =>
  model('Warehouse', capacities, (capacity) => warehouse(orders, capacity));

export const agents: Input = model(
  'Rollout',
  [5, 7],
  (count) => `CONSTANTS Agent = ${names('a', count)} Controller = c Versions = 3
INIT Init NEXT Next INVARIANT AtMostOneBehind CHECK_DEADLOCK FALSE\n`,
);

/** The input is in the row's command. */
export const option = (unit: string, small: number): Input => counted(unit, small, () => {});

export const models = (small: number): Input =>
  counted('models', small, (project, count) => {
    for (const n of range(count)) {
      project.write(`models/${n}/Warehouse.tla`, project.read('Warehouse.tla'));
      project.write(`models/${n}/Warehouse.cfg`, warehouse(2, 2 + (n % 3)));
    }
  });

/** The reducer imports further modules, and the project has no `isolatedModules`. */
export const files: Input = counted('files', 20, (project, count) => {
  project.write('tsconfig.json', '{ "compilerOptions": { "module": "nodenext" } }');
  const source = project.read('warehouse.ts');
  for (const n of range(count)) project.write(`parts/${n}.ts`, source.replaceAll('FREE', `F${n}`));
  const imports = range(count).map((n) => `import './parts/${n}.ts';\n`);
  project.write('warehouse.ts', imports.join('') + source);
});

export const labels: Input = counted('labels', 100, (project, count) => {
  const steps = range(count).map((n) => `L${n}: if (x[self] < ${n}) { x[self] := x[self] + 1 };`);
  project.write(
    'Steps.tla',
    `---- MODULE Steps ----\nEXTENDS Naturals
(* --algorithm Steps { variable x = [p \\in 1..2 |-> 0];
process (P \\in 1..2) {\n${steps.join('\n')}\n} } *)\n====\n`,
  );
});

/** Random traces of a model in which few states recur. */
function writeTraces(project: Project, count: number, steps: number): void {
  project.write('Warehouse.cfg', warehouse(6, 20));
  const size = `--runs ${count} --depth ${steps}`;
  project.run('lockstep', `check Warehouse.tla ${size} --seed 1 --trace-out traces`);
}

export const steps = (small: number): Input =>
  counted('steps', small, (project, count) => writeTraces(project, 1, count));

export const traces = (small: number): Input =>
  counted('traces', small, (project, count) => writeTraces(project, count, 30));

/** A trace that restocks an item once more than the capacity allows. */
export const overfull: Input = counted('steps', 500, (project, count) => {
  project.write('Warehouse.cfg', warehouse(1, count - 1));
  const orders = { '#map': [['o1', { status: 'free', item: 'none' }]] };
  const states = [0, ...range(count)].map((n) => ({
    stock: { '#map': Object.entries({ i1: n, i2: 0 }) },
    orders,
    queue: [],
  }));
  project.write(
    'traces/a.itf.json',
    JSON.stringify({ vars: ['stock', 'orders', 'queue'], states }),
  );
});

/** A log in which the orders take turns, and each is shipped. Line `n` goes to `fileOf(n)`. */
function writeLog(project: Project, count: number, fileOf: (line: number) => number): void {
  project.write('Warehouse.cfg', warehouse(6, 20));
  const logs: string[][] = [];
  for (let line = 0; line < count; line += 1) {
    const turn = Math.floor(line / 4);
    const o = `o${1 + (turn % 6)}`;
    const i = `i${1 + (turn % 2)}`;
    const events = [
      { action: 'Restock', i },
      { action: 'Reserve', o, i },
      { action: 'Pay', o, queue: [o] },
      { action: 'Ship', stock: { i1: 0, i2: 0 } },
    ];
    const time = new Date(10 * line).toISOString();
    logs[fileOf(line)] ??= [];
    logs[fileOf(line)]?.push(`${JSON.stringify({ level: 30, time, ...events[line % 4] })}\n`);
  }
  for (const [n, lines] of logs.entries()) project.write(`logs/${n}.ndjson`, lines.join(''));
}

export const lines = (small: number, servers = 1): Input =>
  counted('lines', small, (project, count) => writeLog(project, count, (line) => line % servers));

export const logs: Input = counted('logs', 30, (project, count) =>
  writeLog(project, 100 * count, (line) => Math.floor(line / 100)),
);

export const serverLogs: Input = counted('events', 500, (project, count) =>
  project.run('lockstep', `simulate raft --seed 1 --steps ${count} --validate 0 --trace logs`),
);

export const shards: Input = counted('models', 10, (project, count) => {
  models(count).write(project, count);
  for (const shard of [1, 2]) project.run('lockstep', `check models --shard ${shard}/2`);
});

/** Adds a last step of preparation to an input. */
function andThen(input: Input, finish: (project: Project) => unknown): Input {
  return {
    ...input,
    write(project, scale) {
      const size = input.write(project, scale);
      finish(project);
      return size;
    },
  };
}

export const withAdapter = (input: Input): Input =>
  andThen(input, (project) => project.run('lockstep', 'init --language python'));

export const withRaft = (input: Input): Input =>
  andThen(input, (project) => project.run('lockstep', 'init --raft raft'));

/** A clone builds the explorer on its first use, which an installed package never does. */
export const withExplorer = (input: Input): Input =>
  andThen(input, (project) => project.run('lockstep', 'explore Warehouse.tla --out first'));

export const committed = (input: Input): Input =>
  andThen(input, (project) => {
    project.run('git', 'init --quiet');
    project.run('git', 'add .');
    project.run('git', '-c user.name=bench -c user.email=bench@example.com commit --message first');
  });

/** Changes the guard of `Cancel` in the code, after the last commit. */
function withGuard(input: Input, guard: string): Input {
  return andThen(committed(input), (project) => {
    const source = project.read('warehouse.ts');
    project.write(
      'warehouse.ts',
      source.replace("s.orders[event.o]?.status !== 'reserved'", guard),
    );
  });
}

/** A paid order can be cancelled. */
export const withBug = (input: Input): Input =>
  withGuard(input, "s.orders[event.o]?.status === 'free'");

/** Checks the reducer, and then edits it. */
export const afterFirstRun = (input: Input): Input =>
  withHarmlessEdit(andThen(input, (project) => project.run('lockstep', 'conform reducer.ts')));

export const withHarmlessEdit = (input: Input): Input =>
  withGuard(input, "s.orders[event.o]?.status === 'free' || s.queue.includes(event.o)");
