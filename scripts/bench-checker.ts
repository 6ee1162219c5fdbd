/**
 * Times the model checker against TLC, as whole processes. docs/reference/benchmarks.md describes
 * the method, and `--write` writes its tables. `--rounds N` sets the number of rounds, and
 * `--json FILE` lets a run resume. `--peer 'COMMAND {spec} {config}'` adds another checker.
 *
 * With `--adapters`, it measures `conform` with a child process instead. With `--conform-beside`,
 * it times `conform` against another clone. With `--fast-check`, it times Lockstep against
 * fast-check's model tests. With `--kit`, it times the Raft kit, and with `--kit-beside` that of
 * another clone too.
 */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { adapterFigures } from './bench/adapters.ts';
import { conformFigures } from './bench/conform.ts';
import { GROUPS } from './bench/derived-models.ts';
import { ENGINES, engineOf, PEER, type Places, tlcVersion } from './bench/engines.ts';
import { fastCheckFigures } from './bench/fast-check.ts';
import { idle, type Task, tasks } from './bench/models.ts';
import { commitText, machineText } from './bench/process.ts';
import { kitFigures } from './bench/raft-kit.ts';
import { measure, readMeasured } from './bench/runs.ts';
import { figuresText, publish } from './bench/tables.ts';

const root = fileURLToPath(new URL('..', import.meta.url));

/**
 * Selects models by name or group, or all if no name is given.
 * @throws Error for an unknown name
 */
function chosen(all: readonly Task[], names: readonly string[]): readonly Task[] {
  for (const name of names) {
    if (!all.some((task) => task.name === name || task.group === name))
      throw new Error(
        `There is no model or group ${name}; groups: ${GROUPS.join(', ')}; models: ${all.map((t) => t.name).join('; ')}`,
      );
  }
  return all.filter(
    (task) => names.length === 0 || names.includes(task.name) || names.includes(task.group),
  );
}

function machine(commit = ''): readonly string[] {
  const { version }: { readonly version: string } = JSON.parse(
    readFileSync(join(root, 'package.json'), 'utf8'),
  );
  return [machineText(), `lockstep ${version}${commit}, Node ${process.version}`];
}

function list(text: string): readonly string[] {
  return text === '' ? [] : text.split(',').map((word) => word.trim());
}

function positive(option: string, text: string): number {
  if (!/^[1-9]\d*$/.test(text)) throw new Error(`${option} must be a positive number, not ${text}`);
  return Number(text);
}

async function main(scratch: string): Promise<void> {
  const { values } = parseArgs({
    options: {
      tlc: { type: 'string', default: process.env.TLA2TOOLS_JAR ?? '' },
      examples: { type: 'string' },
      vanlightly: { type: 'string' },
      industrial: { type: 'string' },
      engines: { type: 'string', default: ENGINES.join(',') },
      models: { type: 'string', default: '' },
      rounds: { type: 'string', default: '3' },
      bin: { type: 'string', default: join(root, 'dist/conformance/cli/main.js') },
      peer: { type: 'string' },
      json: { type: 'string' },
      adapters: { type: 'boolean', default: false },
      'fast-check': { type: 'boolean', default: false },
      'conform-beside': { type: 'string' },
      kit: { type: 'boolean' },
      'kit-beside': { type: 'string' },
      every: { type: 'string', default: '1' },
      'no-runs': { type: 'boolean', default: false },
      write: { type: 'boolean', default: false },
    },
  });
  const rounds = positive('--rounds', values.rounds);
  if (values.adapters) {
    const text = await adapterFigures(
      resolve(values.bin),
      scratch,
      rounds,
      machine(` (${commitText()})`),
    );
    return publish(text, values.write, 'bench -- --adapters');
  }
  if (values['fast-check']) {
    const text = await fastCheckFigures(root, scratch, rounds, machine(` (${commitText()})`));
    return publish(text, values.write, 'bench -- --fast-check');
  }
  if (values.kit || values['kit-beside'] !== undefined) {
    const text = await kitFigures(
      root,
      values['kit-beside'] && resolve(values['kit-beside']),
      scratch,
      rounds,
      machine(` (${commitText()})`),
    );
    return publish(text, values.write, 'bench -- --kit');
  }
  if (values['conform-beside'] !== undefined) {
    if (values.write)
      throw new Error(
        '--write cannot be used with --conform-beside, because the page describes one build',
      );
    const every = positive('--every', values.every);
    const plan = {
      root,
      clone: resolve(values['conform-beside']),
      rounds,
      every,
      only: list(values.models),
    };
    return console.log(await conformFigures(plan, machine()));
  }
  const [examples, vanlightly] = [values.examples, values.vanlightly].map(
    (folder) => folder && resolve(folder),
  );
  if (examples === undefined)
    console.error('Without --examples, the models of tlaplus/Examples are left out.');
  if (vanlightly === undefined)
    console.error('Without --vanlightly, the models of Vanlightly/raft-tlaplus are left out.');
  if (values.industrial === undefined)
    console.error('Without --industrial, the industrial models are left out.');
  const all = tasks({ examples, vanlightly, industrial: values.industrial }, scratch);
  if (values['no-runs']) {
    if (values.json === undefined) throw new Error('--no-runs needs --json');
    return publish(figuresText(all, readMeasured(values.json)), values.write);
  }
  const classPath = values.tlc
    .split(delimiter)
    .map((part) => resolve(part))
    .join(delimiter);
  const places: Places = { root, bin: resolve(values.bin), classPath, scratch, peer: values.peer };
  const wanted = chosen(all, list(values.models));
  const engines = list(values.engines)
    .filter(
      (name) =>
        (values.tlc !== '' || !name.startsWith('TLC')) &&
        (values.peer !== undefined || name !== PEER),
    )
    .map((name) => engineOf(name, places));
  if (values.tlc === '')
    console.error('TLC is not run: name tla2tools.jar with --tlc or in TLA2TOOLS_JAR.');
  const peer = values.peer === undefined ? [] : [`${PEER}: ${values.peer}`];
  const conditions = [
    ...machine(),
    ...peer,
    ...(values.tlc === '' ? [] : [await tlcVersion(places, idle(scratch))]),
  ];
  const plan = {
    tasks: wanted,
    engines,
    rounds,
    commit: commitText(),
    conditions,
    path: values.json,
    report: console.error,
  };
  const { failures, ...measured } = await measure(plan);
  publish(figuresText(all, measured), values.write && failures.length === 0);
  if (failures.length > 0)
    throw new Error(['These models failed, so the page was not written:', ...failures].join('\n'));
}

const scratch = mkdtempSync(join(tmpdir(), 'lockstep-bench-'));
try {
  await main(scratch);
} catch (error) {
  console.error(error instanceof Error ? error.message : String(error));
  process.exitCode = 1;
} finally {
  rmSync(scratch, { recursive: true, force: true });
}
