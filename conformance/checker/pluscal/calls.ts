/** Faults in the translation of calls, and fairness that it loses. */
import type { Finding } from './mistake.ts';
import type { Analysed } from './translate.ts';
import {
  type Algorithm,
  allStatements,
  bodiesOf,
  type Call,
  type Statement,
  type Step,
} from './tree.ts';

type CallStatement = Statement & Call;

function callsIn(body: readonly Step[]): readonly CallStatement[] {
  return allStatements(body).filter(
    (one) => one.kind === 'call' || one.kind === 'callGoto' || one.kind === 'callReturn',
  );
}

/** These calls, and all in the procedures that they lead to. */
function reachedCalls(
  { procedures }: Algorithm<Step>,
  first: readonly CallStatement[],
): readonly CallStatement[] {
  const found = [...first];
  const waiting = new Map(procedures.map(({ name, body }) => [name, body]));
  for (const { to } of found) {
    found.push(...callsIn(waiting.get(to) ?? []));
    waiting.delete(to);
  }
  return found;
}

/**
 * Finds procedures that lose their fairness, because the translator records a process's calls
 * before it expands macros.
 * @param translation the translation in the file, which shows the fairness that options requested
 */
export function lostFairness({ read, actions }: Analysed, translation: string): readonly Finding[] {
  const { algorithm, parsed } = read;
  const isFair = (action: string): boolean =>
    new RegExp(`[WS]F_vars\\((\\(pc\\[.*?\\) /\\\\ )?${action}\\b`).test(translation);
  if (algorithm.processes === undefined) {
    const at = parsed.fairLabel;
    return at !== undefined && isFair('Next')
      ? [
          {
            at,
            message:
              'the + or - after this label has no effect, because the algorithm has no processes',
          },
        ]
      : [];
  }
  return algorithm.processes.flatMap(({ name, body }, i) => {
    const translated = actions.processes?.[i];
    if (translated === undefined || !isFair(translated.name)) return [];
    const lost = reachedCalls(algorithm, callsIn(body)).filter(
      ({ to }) => !translated.calls.includes(to),
    );
    return lost
      .filter(({ to }, n) => lost.findIndex((one) => one.to === to) === n)
      .map(({ to, at }) => ({
        at,
        message: `the steps of procedure ${to} are not fair in process ${name}, because the translation overlooks calls in macros. Call it without a macro`,
      }));
  });
}

/**
 * A call that is followed by `return` does not restore the caller's parameters, which an outer call
 * of the same procedure still needs.
 */
export function lostParameters(algorithm: Algorithm<Step>): readonly Finding[] {
  return algorithm.procedures.flatMap(({ name, params, body }) => {
    const calls = callsIn(body);
    const returning = calls.filter(({ kind }) => kind !== 'callReturn');
    if (params.length === 0 || !reachedCalls(algorithm, returning).some(({ to }) => to === name))
      return [];
    return calls
      .filter(({ kind, to }) => kind === 'callReturn' && to !== name)
      .map(({ to, at }) => ({
        at,
        message: `the translation of this call of ${to} and its return does not restore the parameters of the recursive procedure ${name}. Give the return a label`,
      }));
  });
}

/** The label of a `goto` after a call is neither checked nor renamed. */
export function lostJumps({ read, actions }: Analysed): readonly Finding[] {
  return bodiesOf(read.algorithm).flatMap((body, i) => {
    const labels = new Set(['Done', ...(bodiesOf(actions)[i] ?? []).map(({ label }) => label)]);
    return callsIn(body)
      .filter((call) => call.kind === 'callGoto')
      .filter(({ after }) => !labels.has(after))
      .map(({ at, after }) => ({
        at,
        message: `the goto after this call leads nowhere, because the label ${after} is missing here or was renamed`,
      }));
  });
}
