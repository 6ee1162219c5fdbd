/**
 * Brings `dist/` up to date before every run, because the threads and processes that tests start
 * run the built code.
 */
import { ensureBuilt } from '../scripts/build/ensure.mjs';

function build() {
  if (!ensureBuilt()) throw new Error('The build failed, so no test ran.');
}

/** @param {import('vitest/node').TestProject} project */
export function setup(project) {
  // Every project inherits this file.
  if (!project.isRootProject()) return;
  build();
  project.onTestsRerun(build);
}
