/**
 * Runs the commands in the manual, and checks their documented exit codes (see
 * scripts/site/commands.ts). It needs dist/. A repeated command runs once. Arguments select
 * documents.
 *
 * Two kinds of command are not run, because CI already runs them: a plain check of a small model in
 * spec/, whose documented exit code is compared with the model's expected verdict instead, and
 * `conform PROTOCOL`.
 */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { setFlagsFromString } from 'node:v8';
import { OPTIMIZE_LATER } from '../conformance/support/v8-flags.ts';
import { codeInCi } from './site/checked-in-ci.ts';
import { argumentsOf, pageCommands } from './site/commands.ts';
import { markdownFiles } from './site/pages.ts';

const root = fileURLToPath(new URL('..', import.meta.url));

/**
 * Creates a temporary folder that mirrors the repository, so that commands leave no files behind.
 */
function workshop(): string {
  const place = mkdtempSync(join(tmpdir(), 'lockstep-docs-'));
  mkdirSync(join(place, 'node_modules'));
  symlinkSync(root, join(place, 'node_modules/lockstep-consensus'));
  symlinkSync(join(root, 'spec'), join(place, 'spec'));
  return place;
}

interface Ran {
  readonly code: number;
  readonly seconds: number;
  readonly said: string;
}

// As the command itself does (conformance/cli/main.ts).
setFlagsFromString(OPTIMIZE_LATER);
/**
 * All commands run in this process, because loading the built program takes longer than most of
 * them.
 */
const command: typeof import('../conformance/cli/run.ts') = await import(
  new URL('../dist/conformance/cli/run.js', import.meta.url).href
);

/**
 * Runs the commands of a line until one fails. It splits at spaces, because no document quotes an
 * argument.
 */
async function runLine(place: string, line: string): Promise<Ran> {
  const before = process.cpuUsage();
  let said = '';
  const say = (text: string): void => {
    said += text;
  };
  const io = {
    cwd: place,
    columns: 120,
    colors: false,
    live: false,
    out: say,
    err: say,
    interrupted: () => false,
    setOutputOnAbort: () => {},
  };
  let code = 0;
  for (const one of line.split(' && ')) {
    if (code !== 0) break;
    code = await command.run(argumentsOf(one).split(/ +/), io);
  }
  const { user, system } = process.cpuUsage(before);
  return { code, seconds: (user + system) / 1e6, said };
}

// biome-ignore lint/complexity/noExcessiveCognitiveComplexity: one loop over the commands, with shared counts
async function main(chosen: readonly string[]): Promise<number> {
  const place = workshop();
  const ran = new Map<string, Ran>();
  const skipped = new Map<string, number>();
  const compared = new Set<string>();
  let wrong = 0;
  const complain = (text: string): void => {
    wrong += 1;
    console.log(text);
  };
  try {
    for (const path of chosen.length > 0 ? chosen : markdownFiles(root)) {
      const page = pageCommands(readFileSync(join(root, path), 'utf8'));
      for (const text of page.wrong) complain(`${path}:${text}`);
      // All pages share one folder, so a binding.json for a test's commands would disturb the
      // commands of later pages.
      const files = page.commands.some(({ why }) => why === undefined) ? page.files : {};
      for (const [name, text] of Object.entries(files)) writeFileSync(join(place, name), text);
      for (const { line, exit, why, at } of page.commands) {
        if (why !== undefined) skipped.set(why, (skipped.get(why) ?? 0) + 1);
        if (why !== undefined || page.wrong.some((text) => text.startsWith(`${at}:`))) continue;
        const verdict = codeInCi(line);
        if (verdict !== undefined) {
          compared.add(line);
          if (verdict !== exit)
            complain(
              `${path}:${at}: ${line}: CI expects exit code ${verdict}, but the document says ${exit}`,
            );
          continue;
        }
        const known = ran.get(line);
        const { code, seconds, said } = known ?? (await runLine(place, line));
        if (known === undefined) console.log(`${seconds.toFixed(1).padStart(6)} s  ${line}`);
        ran.set(line, { code, seconds, said });
        if (code !== exit)
          complain(
            `${path}:${at}: ${line}: exit code ${code}, and the document says ${exit}\n${said.trim().split('\n').slice(-3).join('\n')}`,
          );
      }
    }
  } finally {
    rmSync(place, { recursive: true, force: true });
  }
  for (const [why, count] of skipped) console.log(`${count} not run: ${why}`);
  console.log(`${compared.size} commands left to the tests and to conform`);
  const seconds = [...ran.values()].reduce((sum, one) => sum + one.seconds, 0);
  console.log(
    `${ran.size} commands run in ${seconds.toFixed(0)} s of processor time, ${wrong} wrong`,
  );
  return wrong === 0 && ran.size + compared.size > 0 ? 0 : 1;
}

process.exitCode = await main(process.argv.slice(2));
