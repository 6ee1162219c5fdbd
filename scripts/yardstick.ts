/**
 * `npm run yardstick -- --examples DIR` compares the embedded engine with TLC's results in
 * yardstick.json. DIR is a clone of https://github.com/tlaplus/Examples. Each model runs in its own
 * process.
 */
import { spawn } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';

const HEAP_MB = 6144;
const root = fileURLToPath(new URL('..', import.meta.url));

interface Expected {
  readonly spec: string;
  readonly cfg: string;
  readonly exit: number;
  readonly generated: number | null;
  readonly distinct: number | null;
  readonly depth: number | null;
  readonly tlcSeconds: number;
  /** TLC's -seed, if the counts are random. */
  readonly seed?: number;
  /** Simulates this many behaviours (TLC: -simulate num=N) instead of searching. */
  readonly simulate?: number;
  /** Further options of `lockstep check`. */
  readonly options?: readonly string[];
  /**
   * The exit code and the reason if `lockstep check` differs on purpose. `lockstep tlc` must still
   * match TLC.
   */
  readonly deviation?: { readonly exit: number; readonly why: string };
}

/** The compared fields of `lockstep check --json`. */
interface Found {
  readonly verdict: string;
  readonly generated: number;
  readonly distinct: number;
  readonly depth: number;
  readonly message?: string;
  readonly gaps?: readonly unknown[];
  readonly vacuity?: readonly {
    readonly property: string;
    readonly message: string;
    readonly file: string;
    readonly line: number;
  }[];
  readonly error?: {
    readonly class: string;
    readonly message: string;
    readonly feature?: string;
    readonly file?: string;
    readonly line?: number;
  };
}

type Outcome = 'equal' | 'WRONG' | 'refused' | 'timeout';

interface Row {
  readonly expected: Expected;
  readonly outcome: Outcome;
  readonly note: string;
  readonly exit: number | null;
  readonly found: Found | undefined;
  readonly seconds: number;
}

/** How a child process ended. */
interface Ended {
  readonly exit: number | null;
  readonly stdout: string;
  readonly stderr: string;
  readonly late: boolean;
  readonly seconds: number;
}

function runChild(command: string, args: readonly string[], limitSeconds: number): Promise<Ended> {
  return new Promise((resolve) => {
    const started = performance.now();
    const child = spawn(command, args, { cwd: root, stdio: ['ignore', 'pipe', 'pipe'] });
    let stdout = '';
    let stderr = '';
    let late = false;
    const timer = setTimeout(() => {
      late = true;
      child.kill('SIGKILL');
    }, limitSeconds * 1000);
    child.stdout.on('data', (chunk: Buffer) => {
      stdout += chunk.toString();
    });
    child.stderr.on('data', (chunk: Buffer) => {
      stderr += chunk.toString();
    });
    child.on('close', (exit) => {
      clearTimeout(timer);
      resolve({ exit, stdout, stderr, late, seconds: (performance.now() - started) / 1000 });
    });
  });
}

async function measure(
  expected: Expected,
  bin: string,
  examples: string,
  limit: number,
): Promise<Row> {
  const spec = join(examples, expected.spec);
  const cfg = join(examples, expected.cfg);
  const chance = (['seed', 'simulate'] as const).flatMap((name) =>
    expected[name] === undefined ? [] : [`--${name}`, String(expected[name])],
  );
  const run = (...args: readonly string[]): Promise<Ended> =>
    runChild(process.execPath, [`--max-old-space-size=${HEAP_MB}`, bin, ...args], limit);
  const ended = await run(
    'check',
    spec,
    '--config',
    cfg,
    ...chance,
    ...(expected.options ?? []),
    '--json',
  );
  const { exit, seconds } = ended;
  if (ended.late)
    return {
      expected,
      outcome: 'timeout',
      note: `after ${limit} s`,
      exit,
      found: undefined,
      seconds,
    };
  const found = documentOf(ended.stdout);
  const judged = judge(expected, exit, found, ended.stderr);
  if (expected.deviation === undefined || judged.outcome !== 'equal')
    return { expected, ...judged, exit, found, seconds };
  const { simulate = 1, seed = 0 } = expected;
  const tlc = await run(
    'tlc',
    '-simulate',
    `num=${simulate}`,
    '-seed',
    String(seed),
    '-config',
    cfg,
    spec,
  );
  const other = {
    outcome: 'WRONG',
    note: `exit ${tlc.exit} of lockstep tlc, expected ${expected.exit}`,
  } as const;
  return { expected, ...(tlc.exit === expected.exit ? judged : other), exit, found, seconds };
}

function documentOf(text: string): Found | undefined {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

function judge(
  expected: Expected,
  exit: number | null,
  found: Found | undefined,
  stderr: string,
): Pick<Row, 'outcome' | 'note'> {
  if (found === undefined)
    return { outcome: 'WRONG', note: `no JSON document: ${oneLine(stderr)}` };
  const { error } = found;
  if (error?.class === 'unsupported')
    return { outcome: 'refused', note: error.feature ?? oneLine(error.message) };
  // TLC passes a model that has a gap.
  const hasGap = found.verdict === 'incomplete' && found.gaps !== undefined;
  if (found.verdict === 'incomplete' && !hasGap)
    return { outcome: 'timeout', note: found.message ?? 'incomplete' };
  const where = error?.file === undefined ? '' : `${basename(error.file)}:${error.line ?? 0}: `;
  const { deviation } = expected;
  if (deviation !== undefined && exit === deviation.exit)
    return {
      outcome: 'equal',
      note: `by lockstep tlc; lockstep check ends with ${exit}, as ${deviation.why}`,
    };
  if ((hasGap ? 0 : exit) !== expected.exit)
    return {
      outcome: 'WRONG',
      note: `exit ${exit}, expected ${expected.exit}: ${where}${oneLine(error?.message ?? found.message ?? '')}`,
    };
  const differs = (['generated', 'distinct', 'depth'] as const).filter(
    (k) => expected[k] !== null && expected[k] !== found[k],
  );
  return differs.length === 0
    ? { outcome: 'equal', note: '' }
    : { outcome: 'WRONG', note: `${differs.join(', ')}` };
}

function oneLine(text: string): string {
  const line = text.trim().replace(/\s+/g, ' ');
  return line.length > 160 ? `${line.slice(0, 157)}...` : line;
}

function counts(
  of:
    | {
        readonly generated: number | null;
        readonly distinct: number | null;
        readonly depth: number | null;
      }
    | undefined,
): string {
  return of === undefined
    ? '-'
    : [of.generated, of.distinct, of.depth].map((n) => n ?? '*').join('/');
}

function rowText(row: Row): string {
  const { expected, found } = row;
  const spec = expected.spec.replace(/^specifications\//, '').replace(/\.tla$/, '');
  const cfg = basename(expected.cfg, '.cfg');
  const name = cfg === basename(spec) ? spec : `${spec} ${cfg}`;
  const verdict =
    row.outcome === 'refused' || row.outcome === 'timeout'
      ? `${row.outcome}: ${row.note}`
      : `${row.outcome}${row.note === '' ? '' : `: ${row.note}`}`;
  const ours =
    found === undefined || found.verdict === 'error'
      ? (found?.verdict ?? '-')
      : `${found.verdict} ${counts(found)}`;
  return [
    name.padEnd(68),
    ours.padEnd(30),
    `${expected.exit} ${counts(expected)}`.padEnd(26),
    row.seconds.toFixed(1).padStart(6),
    ` ${verdict}`,
  ].join(' ');
}

function warningLines({ found }: Row): readonly string[] {
  return (found?.vacuity ?? []).map(
    ({ file, line, property, message }) => `  ${basename(file)}:${line}: ${property}: ${message}`,
  );
}

function totalsText(rows: readonly Row[]): string {
  const count = (outcome: Outcome): number => rows.filter((r) => r.outcome === outcome).length;
  const features = new Map<string, number>();
  for (const r of rows)
    if (r.outcome === 'refused') features.set(r.note, (features.get(r.note) ?? 0) + 1);
  const refused = [...features]
    .sort((a, b) => b[1] - a[1] || a[0].localeCompare(b[0]))
    .map(([feature, n]) => `  refused ${n}: ${feature}`);
  const line = `${rows.length} models: ${count('equal')} equal, ${count('WRONG')} wrong, ${count('refused')} refused, ${count('timeout')} timeout`;
  return [...refused, line].join('\n');
}

/** Runs the models, `jobs` at a time, and reports the rows in list order. */
async function runAll(
  models: readonly Expected[],
  jobs: number,
  one: (m: Expected) => Promise<Row>,
  show: (row: Row) => void,
): Promise<readonly Row[]> {
  const rows: (Row | undefined)[] = models.map(() => undefined);
  let next = 0;
  let shown = 0;
  const worker = async (): Promise<void> => {
    for (let i = next++; i < models.length; i = next++) {
      const model = models[i];
      if (model === undefined) return;
      rows[i] = await one(model);
      for (let row = rows[shown]; row !== undefined; row = rows[shown]) {
        show(row);
        shown += 1;
      }
    }
  };
  await Promise.all(Array.from({ length: jobs }, worker));
  return rows.filter((r) => r !== undefined);
}

async function main(): Promise<number> {
  const { values } = parseArgs({
    options: {
      examples: { type: 'string' },
      only: { type: 'string', default: '' },
      timeout: { type: 'string', default: '300' },
      jobs: { type: 'string', default: '1' },
      bin: { type: 'string', default: join(root, 'dist/conformance/cli/main.js') },
      json: { type: 'boolean', default: false },
    },
  });
  const { examples, only, timeout, jobs, bin, json } = values;
  if (examples === undefined || !existsSync(join(examples, 'specifications'))) {
    console.error(
      'usage: npm run yardstick -- --examples DIR [--only REGEX] [--timeout S] [--jobs N] [--json]',
    );
    console.error('DIR is a clone of https://github.com/tlaplus/Examples');
    return 1;
  }
  const list: { readonly models: readonly Expected[] } = JSON.parse(
    readFileSync(new URL('yardstick.json', import.meta.url), 'utf8'),
  );
  const wanted = list.models.filter((m) => new RegExp(only).test(`${m.spec} ${m.cfg}`));
  const print = json ? console.error : console.log;
  print(
    [
      'spec, configuration'.padEnd(68),
      'ours: generated/distinct/depth'.padEnd(30),
      'TLC: exit, counts'.padEnd(26),
      'seconds',
    ].join(' '),
  );
  const rows = await runAll(
    wanted,
    Math.max(1, Number(jobs)),
    (m) => measure(m, bin, examples, Number(timeout)),
    (row) => print([rowText(row), ...warningLines(row)].join('\n')),
  );
  print(totalsText(rows));
  if (json) console.log(JSON.stringify({ models: rows }));
  return rows.length > 0 && rows.every((r) => r.outcome !== 'WRONG') ? 0 : 1;
}

process.exitCode = await main();
