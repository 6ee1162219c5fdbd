/** TLC's answers for projects. */
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Answer } from './meaning.ts';
import type { Project } from './project.ts';

type Files = Project['files'];

const DRIVER = fileURLToPath(new URL('Batch.java', import.meta.url));
const JAVA_OPTIONS = [
  ...['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-XX:+DisableExplicitGC', '-Xmx1g'],
  ...[
    '-Dtlc2.tool.fp.FPSet.impl=tlc2.tool.fp.MemFPSet',
    '-Dtlc2.tool.queue.IStateQueue=MemStateQueue',
  ],
];

/**
 * The verdicts for TLC's message codes. Another error is a refusal before the search, and an
 * evaluation error in it.
 */
const VERDICTS: Readonly<Record<string, Answer['verdict']>> = {
  ...{ 2107: 'safety', 2108: 'safety', 2110: 'safety', 2112: 'safety' },
  ...{ 2104: 'assumption', 2114: 'deadlock', 2116: 'liveness' },
};

function answerIn(output: string): Answer {
  const [, code, text = ''] = /STARTMSG (\d+):1 @!@!@\n([\s\S]*?)@!@!@ENDMSG/.exec(output) ?? [];
  const [, generated, distinct] =
    /STARTMSG 2199:0 @!@!@\n(\d+) states generated, (\d+) distinct/.exec(output) ?? [];
  if (code === undefined && output.includes('STARTMSG 2193:'))
    return { verdict: 'ok', distinct: Number(distinct), generated: Number(generated) };
  if (code === undefined) return { verdict: 'crash', message: output.slice(-300) };
  const ofParser = /\*\*\* Errors: \d+([^@]*)/.exec(output)?.[1] ?? '';
  const verdict = VERDICTS[code] ?? (output.includes('STARTMSG 2189:') ? 'error' : 'refused');
  return {
    verdict,
    message: `${code} ${text} ${ofParser}`
      .replace(/@!@!@.*|TLC threw[\s\S]*?exception was a/g, '')
      .replace(/\s+/g, ' ')
      .slice(0, 400)
      .trim(),
  };
}

const dated = (output: string): Answer => ({
  ...answerIn(output),
  ...(/Version 2\.[01]\d /.test(output) && { isOld: true }),
});

export function save(folder: string, files: Files): void {
  mkdirSync(folder, { recursive: true });
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
}

function outputs(jar: string, projects: readonly Files[], isAlone: boolean): readonly string[] {
  const work = mkdtempSync(join(tmpdir(), 'projects-'));
  const java = (...args: readonly string[]) =>
    spawnSync('java', [`-Djava.io.tmpdir=${work}`, '-cp', jar, ...args], {
      encoding: 'utf8',
      timeout: 60_000 + 2000 * projects.length,
    });
  try {
    const folders = projects.map((_, i) => join(work, String(i)));
    projects.forEach((files, i) => void save(join(work, String(i)), files));
    if (isAlone)
      return folders.map(
        (folder) =>
          java(
            '-XX:TieredStopAtLevel=1',
            'tlc2.TLC',
            '-tool',
            '-fp',
            '0',
            '-lncheck',
            'final',
            '-metadir',
            join(folder, 'states'),
            join(folder, 'Main'),
          ).stdout,
      );
    const { status, stderr, error } = java(...JAVA_OPTIONS, DRIVER, ...folders);
    if (status !== 0) throw new Error(`TLC did not finish its projects: ${error ?? stderr}`);
    return folders.map((folder) => readFileSync(join(folder, 'tlc.out'), 'utf8'));
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
}

/** Starts TLC in the usual way, once for each project. */
export function tlcAnswersAlone(jar: string, projects: readonly Files[]): readonly Answer[] {
  return outputs(jar, projects, true).map(dated);
}

/** Checks all projects in one JVM. @param cache a folder that keeps the answers */
export function tlcAnswers(
  jar: string,
  projects: readonly Files[],
  cache?: string,
): readonly Answer[] {
  if (cache === undefined) return outputs(jar, projects, false).map(dated);
  const hash = (...data: readonly (string | Buffer)[]): string =>
    data.reduce((hash, one) => hash.update(one), createHash('sha256')).digest('hex');
  const tool = hash(...[jar, DRIVER, new URL(import.meta.url)].map((path) => readFileSync(path)));
  const pathOf = (files: Files): string => join(cache, `${hash(tool, JSON.stringify(files))}.json`);
  const missing = projects.filter((files) => !existsSync(pathOf(files)));
  mkdirSync(cache, { recursive: true });
  const answers = missing.length === 0 ? [] : tlcAnswers(jar, missing);
  missing.forEach((files, i) => void writeFileSync(pathOf(files), JSON.stringify(answers[i])));
  return projects.map((files) => JSON.parse(readFileSync(pathOf(files), 'utf8')) as Answer);
}
