/**
 * Measures the steps per second of the Raft kit, possibly beside another build.
 * docs/reference/benchmarks.md describes the method.
 */
import { execFileSync } from 'node:child_process';
import { mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { runProcess } from './process.ts';
import { median } from './runs.ts';

const LANGUAGES = { JavaScript: [], Go: ['--language', 'go'] } as const;

interface Project {
  readonly bin: string;
  readonly folder: string;
  readonly seconds: number[];
  steps: number;
}

/** Writes a build's own starter. A first schedule fills the compiler's cache. */
function starter(clone: string, folder: string, options: readonly string[]): Project {
  const bin = join(clone, 'bin/lockstep.mjs');
  execFileSync(process.execPath, [bin, 'init', '--raft', ...options, folder]);
  mkdirSync(join(folder, 'node_modules'));
  symlinkSync(clone, join(folder, 'node_modules/lockstep-consensus'));
  execFileSync(
    process.execPath,
    [bin, 'conform', '--mode', 'simulate', '--runs', '1', '--seed', '1'],
    { cwd: folder },
  );
  return { bin, folder, seconds: [], steps: 0 };
}

async function conform(project: Project): Promise<void> {
  const { exit, stdout, stderr, cost } = await runProcess(
    process.execPath,
    [project.bin, 'conform', '--json'],
    project.folder,
  );
  if (exit !== 0) throw new Error(`conform failed in ${project.folder}:\n${stdout}${stderr}`);
  project.steps = JSON.parse(stdout).models[0].transitions;
  project.seconds.push(cost.wall);
}

const rateOf = ({ steps, seconds }: Project): number => steps / median(seconds);
const whole = (n: number): string => Math.round(n).toLocaleString('en-US');

/** Runs the benchmark in an empty folder, and returns its conditions and table as Markdown. */
export async function kitFigures(
  root: string,
  clone: string | undefined,
  scratch: string,
  rounds: number,
  conditions: readonly string[],
): Promise<string> {
  const builds = clone === undefined ? [root] : [clone, root];
  const rows: string[] = [];
  for (const [language, options] of Object.entries(LANGUAGES)) {
    const projects = builds.map((build, n) => starter(build, join(scratch, language + n), options));
    for (let round = 1; round <= rounds; round += 1)
      for (const project of projects) await conform(project);
    for (const [n, project] of projects.entries()) {
      const name = builds[n] === root ? language : `${language}, in the clone`;
      const figures = [
        whole(project.steps),
        median(project.seconds).toFixed(1),
        whole(rateOf(project)),
      ];
      rows.push(`| ${name} | ${figures.join(' | ')} |`);
    }
  }
  const method = `Times are medians of ${rounds} ${rounds === 1 ? 'round' : 'rounds'}.`;
  return [
    ...[...conditions, method].map((line) => `- ${line}`),
    '',
    '| language | steps | seconds | steps per second |',
    '|---|---:|---:|---:|',
    ...rows,
  ].join('\n');
}
