/** `-dfid`: a search that is repeated with one more level each time. */
import { type CheckResult, checkModel } from '../../checker/index.ts';
import { tellVerdict } from './answer.ts';
import { CODE, exitOf } from './codes.ts';
import { Refused } from './messages.ts';
import { type Asked, attempt, tellingOf, withPostconditions } from './search.ts';

/** TLC exits with an error if the last level is lower than this. */
const MIN_LEVELS = 2;

/**
 * TLC searches depth-first in each round. Here each round is breadth-first, which visits the same states and finds a violation at the same level.
 * @param most the last level @returns the exit code
 */
export function deepenAsTlc(asked: Asked, most: number): number {
  const { read, command, messages, seed, workers, onPrint } = asked;
  const model = { ...read.model, postconditions: [] };
  if (workers > 1) throw new Refused(CODE.general, '-dfid needs -workers 1.');
  if (model.liveness.length > 0) throw new Refused(CODE.general, '-dfid cannot check temporal properties. Leave it out to check them.');
  const telling = tellingOf(asked, 'deepening');
  const upTo = (maxDepth: number): CheckResult | number =>
    attempt(() => checkModel(model, { maxDepth, seed, onPrint, ...(command.deadlock ? {} : { checkDeadlock: false }) }), messages);
  let result = upTo(1);
  if (typeof result === 'number') return result;
  let { generated, distinct } = result;
  const goesOn = (): boolean => typeof result !== 'number' && result.verdict === 'incomplete';
  if (goesOn())
    messages.say(
      CODE.initialDeepening,
      `Finished computing initial states: ${generated} states generated, with ${distinct} of them distinct.`,
    );
  let level = 1;
  while (level < most && goesOn() && !asked.isLate()) {
    level += 1;
    messages.say(CODE.startLevel, `Starting level ${level}: ${generated} states generated, ${distinct} distinct states found.`);
    result = upTo(level);
    if (typeof result === 'number') return result;
    generated += result.generated - result.initial;
    distinct = result.distinct;
  }
  // TLC reports success only at the start of a further level.
  const isSilent = goesOn() || (result.verdict === 'ok' && level === most);
  const exitOfNone = most < MIN_LEVELS ? exitOf(CODE.general) : 0;
  if (goesOn()) messages.say(CODE.general, `The search is incomplete: it stopped at level ${level}, with no violation up to there.`);
  const last = result;
  const judged = attempt(() => withPostconditions(last, telling, asked), messages);
  if (typeof judged === 'number') return judged;
  const { exit, summary } =
    isSilent && judged.result.verdict !== 'assumption'
      ? { exit: exitOfNone, summary: 'counts' }
      : tellVerdict(judged.result, { ...telling, onTrace: judged.onTrace });
  if (summary !== 'none') messages.say(CODE.statsDeepening, `${generated} states generated, ${distinct} distinct states found.`);
  return exit;
}
