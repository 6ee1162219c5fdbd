import { type Project, projectOf } from './project.ts';

/**
 * Leaves out claims, fairness conditions and disguises, as long as the project still fails.
 * @param fail judges several projects at once
 */
export function shrunk(
  seed: string,
  fail: (projects: readonly Project[]) => readonly boolean[],
): Project {
  const without = new Set<string>();
  for (;;) {
    const project = projectOf(seed, without);
    const options = [...new Set(project.optional)].filter((one) => !without.has(one));
    const failures = fail(options.map((one) => projectOf(seed, new Set([...without, one]))));
    const spare = options.filter((_, i) => failures[i]);
    if (spare.length === 0) return project;
    const groups = spare.map((_, i) => spare.slice(0, i + 1));
    const together = fail(groups.map((group) => projectOf(seed, new Set([...without, ...group]))));
    for (const one of groups[Math.max(0, together.lastIndexOf(true))] ?? []) without.add(one);
  }
}
