/**
 * Starts an endless child and grandchild for killed-parent.test.ts, and prints the scratch folder
 * and their pids.
 */
import { withScratch } from '../../../../conformance/engines/process/guarded.ts';

await withScratch(async (scratch) => {
  console.log(scratch.folder);
  const program =
    'setInterval(() => {}, 1000); require("node:child_process").spawn("sleep", ["1000"]).once("spawn", function () { console.log(process.pid, this.pid) })';
  await scratch.run(
    { program: process.execPath, args: ['-e', program] },
    { onLine: (line) => console.log(line) },
  );
});
