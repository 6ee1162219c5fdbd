/** Long runs of the generated projects: `npm run projects -- --help`. */
import { join } from 'node:path';
import { Command } from 'commander';
import { type Compared, compared, described, series, tally } from './compare.ts';
import { isRight } from './differences.ts';
import { shrunk } from './shrink.ts';
import { save } from './tlc.ts';

const options = new Command('npm run projects --')
  .description(
    'Checks generated projects against their known answers, and against TLC. Exits with 1 at a difference.',
  )
  .option('--seed <n>', 'the series of projects', Number, 1)
  .option('--first <n>', 'the number of the first project', Number, 0)
  .option('--count <n>', 'how many projects', Number, 3000)
  .option('--jar <file>', 'compare with this TLC too')
  .option('--cache <folder>', "keep TLC's answers here")
  .option('--all', 'continue after a difference')
  .option('--out <folder>', 'shrink each differing project, and write it here')
  .parse()
  .opts<{
    seed: number;
    first: number;
    count: number;
    jar?: string;
    cache?: string;
    all?: true;
    out?: string;
  }>();

const tlc = options.jar === undefined ? undefined : { jar: options.jar, cache: options.cache };

function report(fault: Compared): void {
  console.log(described(fault));
  if (options.out === undefined) return;
  // A wrong answer of Lockstep can be shrunk without Java.
  const other = isRight(fault.project, fault.ours) ? tlc : undefined;
  const isAlike = ({ outcome, ours }: Compared): boolean =>
    outcome === undefined && ours.verdict === fault.ours.verdict;
  const small = shrunk(fault.project.seed, (projects) => compared(projects, other).map(isAlike));
  save(join(options.out, small.seed), {
    ...small.files,
    'note.txt': compared([small], tlc).map(described).join(),
  });
}

const results: Compared[] = [];
const isFault = ({ outcome }: Compared): boolean => outcome === undefined;
while (results.length < options.count && (options.all || !results.some(isFault))) {
  const size = Math.min(tlc === undefined ? 1 : 250, options.count - results.length);
  const batch = compared(series(options.seed, size, options.first + results.length), tlc);
  results.push(...batch);
  const faults = batch.filter(isFault);
  (options.all ? faults : faults.slice(0, 1)).forEach(report);
}
for (const [outcome, count] of Object.entries(tally(results)).sort())
  console.log(`${String(count).padStart(6)}  ${outcome}`);
process.exitCode = results.some(isFault) ? 1 : 0;
