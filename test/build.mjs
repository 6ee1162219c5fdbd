/**
 * Builds `dist/` before every run, because the threads and processes that tests start run the built
 * code.
 */
import { execFileSync } from 'node:child_process';

/** @param {import('vitest/node').TestProject} project */
export function setup(project) {
  // Every project inherits this file.
  if (!project.isRootProject()) return;
  const build = () =>
    void execFileSync(process.execPath, ['--import', 'tsx', 'scripts/build.ts'], {
      cwd: project.config.root,
      stdio: 'inherit',
    });
  build();
  project.onTestsRerun(build);
}
