/** The fields of a result in `conform --json`. docs/reference/bindings.md describes them. */
import { roundSeconds } from '../../support/index.ts';
import type { PlainResult, SearchedProperties } from '../compare/result.ts';
import { type Limit, limitsIn, limitTexts, whyUnproved } from '../notes/caveats.ts';

/** @param isReplay whether the result is that of traces */
export function resultDocument(result: PlainResult, isReplay: boolean): object {
  const { states, transitions, depth, caveats, complete, live, properties, violation } = result;
  const texts = (kind: Limit['kind']): readonly string[] => limitTexts(caveats, kind);
  const unproved = whyUnproved(caveats);
  const notTried = texts('untried');
  const assumed = texts('premise').map((text) => `the search assumes that ${text}`);

  return {
    states,
    transitions,
    depth,
    actions: Object.fromEntries(result.actions),
    sequences: result.sequences,
    oneWay: texts('oneWay').length > 0 || undefined,
    live: live && {
      ...live,
      notCompared: limitsIn(caveats, 'uncompared').flatMap(({ names = [] }) => names),
      unproved,
      pending: texts('pending').join('; ') || undefined,
      notTried: notTried.length > 0 || isReplay || live.races ? notTried : undefined,
      limits: texts('weakness'),
      neverTaken: result.untakenSteps ?? [],
    },
    wide: result.wide,
    choices: result.choices,
    unproved,
    assumed: complete && live === undefined ? assumed : undefined,
    sameness: result.sameness,
    properties: properties && propertiesDocument(properties),
    audit: result.audit,
    violation: violation && {
      ...violation,
      path: violation.path.slice(1).map(({ label }) => label ?? null),
    },
    seconds: roundSeconds(result.seconds),
    message: result.message,
  };
}

function propertiesDocument({
  checked,
  notChecked,
  temporal = [],
  untested = [],
}: SearchedProperties): object {
  const names = untested.map(({ name }) => name);
  return {
    checked: [...checked, ...temporal],
    notChecked,
    ...(names.length > 0 && { untested: names }),
  };
}
