/**
 * A fake Apalache that logs its calls, and gives a fixed answer whatever it is asked. Tests of real
 * answers use `recordedApalache` instead.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { installApalache, recorded } from '../engines/apalache/support.ts';

export interface Call {
  readonly args: readonly string[];
  /** The text of the configuration; null if there was none. */
  readonly config: string | null;
  readonly env: Readonly<Record<string, string>>;
}

/**
 * Installs the fake, and returns a function that lists its calls so far. `runs` maps each Apalache
 * command to a recorded case, and optionally to the `json` that the command writes as its
 * intermediate representation.
 */
export function fakeApalache(
  folder: string,
  runs: Readonly<Record<string, { readonly recorded: string; readonly json?: unknown }>>,
): () => readonly Call[] {
  const calls = join(folder, 'apalache', 'calls');
  const answers = Object.entries(runs).map(([command, { recorded: name, json }]) => [
    command,
    { run: recorded(name), json },
  ]);
  installApalache(
    folder,
    `const { appendFileSync, readFileSync, writeFileSync } = require('node:fs');
const args = process.argv.slice(2);
if (args[0] === 'version') { console.log(process.env.PLAYED_VERSION ?? '0.61.0'); process.exit(0); }
const { run, json } = ${JSON.stringify(Object.fromEntries(answers))}[args[0]];
const valueOf = (name) => args.find((arg) => arg.startsWith(name + '='))?.slice(name.length + 1);
const config = valueOf('--config');
const call = { args, env: process.env, config: config === undefined ? null : readFileSync(config, 'utf8') };
appendFileSync(${JSON.stringify(calls)}, JSON.stringify(call) + '\\n');
if (json !== undefined) writeFileSync(valueOf('--output'), JSON.stringify(json));
for (const { name, text } of run.files) writeFileSync(valueOf('--run-dir') + '/' + name, text);
process.stdout.write(run.stdout.map((line) => line + '\\n').join(''));
process.exitCode = run.exit;`,
  );
  return () =>
    (existsSync(calls) ? readFileSync(calls, 'utf8').trim().split('\n') : []).map(
      (line): Call => JSON.parse(line),
    );
}
