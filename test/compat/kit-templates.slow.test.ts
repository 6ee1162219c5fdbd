/**
 * The projects that `lockstep init --raft` wrote in each release, with that release's copies of the
 * adapter libraries.
 */
import { it } from 'vitest';
import { realToolchain } from '../conformance/engines/real.ts';
import { FIGURE_8, withBugOfReadme } from '../conformance/workflows/init/figure-8.ts';
import type { Example, Step } from './examples/example.ts';
import { follow } from './examples/follow.ts';
import { examplesOf, SCHEDULES, titled } from './examples/released.ts';

const projects = examplesOf('kit');

/**
 * Runs the README's commands with fewer schedules. Then it plants the README's bug, because an old
 * adapter must still show a violation.
 */
function shortened({ files, steps }: Example): readonly Step[] {
  const read = (path: string): string => files[path] ?? '';
  const bindingWith = (options: object): Example['files'] => ({
    'binding.json': JSON.stringify({ ...JSON.parse(read('binding.json')), ...options }),
  });
  const broken = { ...withBugOfReadme(read), ...bindingWith({ runs: 1, schedules: [FIGURE_8] }) };
  return [
    ...steps.map((step) => ({
      ...step,
      files: bindingWith({ runs: SCHEDULES }),
      prints: 'no violation',
    })),
    { files: broken, line: 'lockstep conform', exit: 12, prints: 'LeaderCompleteness is violated' },
  ];
}

it.for(titled(projects.filter(({ language }) => language === undefined)))(
  'the project of %s still works as its README says',
  ([, example]) => follow(example),
);

it.for(
  titled(
    projects.flatMap(({ language, ...project }) =>
      language === undefined ? [] : [{ ...project, language }],
    ),
  ),
)(
  'the project of %s still passes, and fails with the bug that its README suggests',
  ([, example], ctx) => {
    realToolchain(ctx, example.language);
    follow({ ...example, steps: shortened(example) });
  },
);
