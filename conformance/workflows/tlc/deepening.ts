/** `-dfid`: a search that is repeated with one more level each time. */

import { type CheckResult, checkModel } from '../../checker/index.ts';
import { type TlcRun, tellVerdict } from './answer.ts';
import { CODE, exitOf } from './codes.ts';
import { Refused } from './messages.ts';
import { judgingTraces, resultOrExitCode, withPostconditions } from './search.ts';

/** TLC exits with an error if the last level is lower than this. */
const MIN_LEVELS = 2;

/** @param most the last level @returns the exit code */
export function deepenAsTlc(run: TlcRun, most: number): number {
  const { model, command, messages } = run;
  if (command.workers > 1) throw new Refused(CODE.general, '-dfid needs -workers 1.');
  if (model.liveness.length > 0)
    throw new Refused(
      CODE.general,
      '-dfid cannot check temporal properties. Leave it out to check them.',
    );
  const rounds = resultOrExitCode(() => deepen(run, most), messages);
  if (typeof rounds === 'number') return rounds;
  const { last, level, generated } = rounds;
  const result = resultOrExitCode(() => withPostconditions(last, run), messages);
  if (typeof result === 'number') return result;
  // TLC reports success only at the start of a further level.
  const isSilent = last.verdict === 'incomplete' || (last.verdict === 'ok' && level === most);
  const silent = { exit: most < MIN_LEVELS ? exitOf(CODE.general) : 0, summary: 'counts' };
  const { exit, summary } =
    isSilent && result.verdict !== 'assumption'
      ? silent
      : tellVerdict(result, judgingTraces(last, run));
  if (summary !== 'none')
    messages.say(
      CODE.statsDeepening,
      `${generated} states generated, ${last.distinct} distinct states found.`,
    );
  return exit;
}

/**
 * TLC searches depth-first in each round. Here each round is breadth-first, which visits the same
 * states and finds a violation at the same level.
 */
function deepen(
  { model, messages, options, isLate }: TlcRun,
  most: number,
): { last: CheckResult; level: number; generated: number } {
  const searched = { ...model, postconditions: [] };
  let level = 1;
  let last = checkModel(searched, { ...options, maxDepth: level });
  let { generated } = last;
  const initial = `${generated} states generated, with ${last.distinct} of them distinct`;
  if (last.verdict === 'incomplete')
    messages.say(CODE.initialDeepening, `Finished computing initial states: ${initial}.`);
  while (level < most && last.verdict === 'incomplete' && !isLate()) {
    level += 1;
    messages.say(
      CODE.startLevel,
      `Starting level ${level}: ${generated} states generated, ${last.distinct} distinct states found.`,
    );
    last = checkModel(searched, { ...options, maxDepth: level });
    generated += last.generated - last.initial;
  }
  if (last.verdict === 'incomplete')
    messages.say(
      CODE.general,
      `The search is incomplete: it stopped at level ${level}, with no violation up to there.`,
    );
  return { last, level, generated };
}
