/** `-dfid`: a search that is repeated with one more level each time. */
import { type CheckResult, checkModel } from '../../checker/index.ts';
import { tellVerdict } from './answer.ts';
import { exitOf, SAYS } from './messages.ts';
import { type Asked, attempt, tellingOf, withPostconditions } from './search.ts';

const REFUSED = 'Depth-First Iterative Deepening mode does not support';
const WHY = '(https://github.com/tlaplus/tlaplus/issues/548).  Please';

/** The first level that has steps. With fewer, TLC has nothing to say, and fails. */
const FIRST = 2;

/**
 * TLC goes through the states depth-first up to a level, then up to the next one. Here each round is breadth-first: it sees the
 * same states, and finds the same violations at the same level.
 * @param most the last level @returns the exit code
 */
export function deepenAsTlc(asked: Asked, most: number): number {
  const { read, command, messages, seed, workers } = asked;
  const model = { ...read.model, postconditions: [] };
  const refuse = (what: string, instead: string): number => {
    messages.error(SAYS.general, `${REFUSED} ${what} ${WHY} ${instead}`);
    return exitOf(SAYS.general);
  };
  if (workers > 1) return refuse('multiple workers', 'run TLC with a single worker.');
  if (model.liveness.length > 0) return refuse('checking liveness properties', 'check liveness properties in Breadth-First-Search mode.');
  const telling = tellingOf(asked, 'deepening');
  const { onPrint } = telling;
  const upTo = (maxDepth: number): CheckResult | number =>
    attempt(() => checkModel(model, { maxDepth, seed, onPrint, ...(command.deadlock ? {} : { checkDeadlock: false }) }), messages);
  let result = upTo(1);
  if (typeof result === 'number') return result;
  let { generated, distinct } = result;
  const goesOn = (): boolean => typeof result !== 'number' && result.verdict === 'incomplete';
  if (goesOn())
    messages.say(
      SAYS.initialDeepening,
      `Finished computing initial states: ${generated} states generated, with ${distinct} of them distinct.`,
    );
  let level = 1;
  while (level < most && goesOn() && !asked.isLate()) {
    level += 1;
    messages.say(SAYS.startLevel, `Starting level ${level}: ${generated} states generated, ${distinct} distinct states found.`);
    result = upTo(level);
    if (typeof result === 'number') return result;
    generated += result.generated - result.initial;
    distinct = result.distinct;
  }
  // That all is well is said at the beginning of the next level.
  const isSilent = goesOn() || (result.verdict === 'ok' && level === most);
  const exitOfNone = most < FIRST ? exitOf(SAYS.general) : 0;
  if (goesOn()) messages.say(SAYS.general, `The search is incomplete: it stopped at level ${level}, with no violation up to there.`);
  const last = result;
  const judged = attempt(() => withPostconditions(last, telling), messages);
  if (typeof judged === 'number') return judged;
  const { exit, hasSummary } =
    isSilent && judged.result.verdict !== 'assumption'
      ? { exit: exitOfNone, hasSummary: true }
      : tellVerdict(judged.result, { ...telling, onTrace: judged.onTrace });
  if (hasSummary) messages.say(SAYS.statsDeepening, `${generated} states generated, ${distinct} distinct states found.`);
  return exit;
}
