/**
 * Runs in the instrumented copy. It compares the models whose names it gets, as `conform` does, and
 * prints a line of JSON for each, with the counters that it has reached.
 */
import { bindings } from '../../conformance/bindings/index.ts';
import { builtInProject, selectWithWide } from '../../conformance/runner/index-node.ts';
import { compare } from '../../conformance/workflows/conform/job.ts';
import { takeCounters } from './counters.ts';

const project = builtInProject(bindings);
const job = {
  argument: '',
  cwd: project.root,
  colors: false,
  coverage: false,
  task: { mode: 'exhaustive', maxStates: undefined },
} as const;

// What the modules do while they load belongs to every model.
const atLoad = takeCounters();
const models = process.argv.slice(2).flatMap((name) => selectWithWide(project, name, 'exhaustive'));
for (const selected of models) {
  const { reports } = await compare(project, selected, job, { progress() {}, warn() {} });
  if (!reports.every(({ result }) => result.verdict === 'identical'))
    throw new Error(`conform fails in ${selected.name}`);
  console.log(JSON.stringify({ name: selected.name, reached: [...atLoad, ...takeCounters()] }));
}
