/** Records docs/api.md, whose programs run in the default project of `init`. */
import { pageCommands } from '../../../scripts/site/commands.ts';
import type { Clone } from './clone.ts';
import type { Application, LeftOut, Recorded, Step } from './example.ts';

export const API = 'docs/api.md';

/** The output that a program's comments state. */
function outputOf(source: string): string {
  return [...source.matchAll(/\/\/ => (.*)$/gm)].map(([, line]) => `${line}\n`).join('');
}

export function apiOf(clone: Clone): Recorded {
  const { files, commands } = pageCommands(clone.read(API));
  const steps: Step[] = [];
  const applications: Application[] = [];
  const leftOut: LeftOut[] = [];
  for (const { line, exit, why, test } of commands) {
    if (why === undefined || test !== undefined) steps.push({ line, exit });
    else leftOut.push({ line, why: 'sets up a project that the record already contains' });
  }

  for (const [main, source] of Object.entries(files).filter(([name]) => name.endsWith('.ts'))) {
    const name = `${main} of ${API}`;
    const prints = outputOf(source);
    if (source.includes('APALACHE_HOME')) leftOut.push({ line: name, why: 'needs Apalache' });
    else if (source.includes(':7001'))
      applications.push({ name, main, files: { [main]: source }, prints });
    else steps.push({ line: `node --import tsx ${main}`, exit: 0, prints });
  }
  return {
    examples: [{ name: API, kind: 'page', files: { ...clone.init([]), ...files }, steps }],
    applications,
    leftOut,
  };
}
