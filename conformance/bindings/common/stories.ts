/** The models that show the consequence of a seeded fault. */
import type { BugScenario } from '../../mutation/index.ts';

/** Finds the model in which a module has the same bug as a mutant, and violates the property. */
export function bugStories(
  folder: string,
  module: string,
  root: string = `MC${module}Bug`,
): (name: string) => BugScenario {
  return (name) => ({
    spec: `spec/${folder}/${root}.tla`,
    config: `spec/${folder}/bugs/${module}_${name}_bug.cfg`,
  });
}
