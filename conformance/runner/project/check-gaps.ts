/** Finds what the check of one model has not checked, although it found no violation. */
import {
  algorithmPlaces,
  formatLoc,
  type Loc,
  type UntestedFormula,
  type VacuityWarning,
} from '../../checker/index.ts';
import { type Answer, ENGINE_TITLES } from '../../engines/index.ts';
import { groupBy } from '../../support/index.ts';
import type { Acceptance, AcceptedNames } from '../notes/gaps.ts';
import { type Gap, gap } from '../notes/notes.ts';
import { type Evidence, type ModelGap, settled } from './evidence.ts';
import { COMMAND_LINE } from './overrides.ts';
import { acceptanceIn, inCommand, optionFor, placeOf, type Subject } from './subject.ts';
import { checkedId, listedIn, noPropertyGaps } from './unchecked.ts';
import { actionEvidence, untakenGaps } from './untaken.ts';

/** The gaps of the model by itself. `settled` removes those that other models close. */
export function checkGaps(answer: Answer, subject: Subject): readonly ModelGap[] {
  return [
    ...noPropertyGaps(subject),
    ...vacuityGaps(answer, subject),
    ...untakenGaps(answer, subject),
    ...translationGaps(subject),
    ...viewGaps(answer, subject),
    ...engineGaps(answer, subject),
  ];
}

/**
 * What a search has covered so far.
 * @param claimsToHold whether the model counts as a check of all the properties that it lists
 */
export function evidenceOf(
  answer: Answer,
  subject: Subject,
  claimsToHold: boolean = answer.verdict === 'ok',
): Evidence {
  const actions = actionEvidence(answer, subject);
  const checked = listedIn(subject).filter((name) => claimsToHold || name === answer.property);
  const covered = [
    ...actions.covered,
    ...checked.map((name) => checkedId(subject, name)),
    ...(claimsToHold ? (answer.search?.testedParts ?? []) : []),
  ];
  return { ...actions, covered };
}

type Warning = Pick<VacuityWarning, 'property' | 'message' | 'parts' | 'isPartial' | 'untested'> & {
  readonly loc: Loc | undefined;
};

const NO_FAIR_BEHAVIOUR = 'no fair behaviour stays within the constraint, so it was never tested';

/** All signs of vacuity, including the properties that hold because there is no fair behaviour. */
export function vacuityOf({ verdict, search }: Answer, subject: Subject): readonly Warning[] {
  if (verdict !== 'ok') return [];
  const unfair = [...new Set(search?.vacuous)].map((property) => ({
    property,
    message: NO_FAIR_BEHAVIOUR,
    loc: subject.definitionOf(property),
    isPartial: false,
    untested: { property, name: property, title: property },
  }));
  return [...unfair, ...(search?.vacuity ?? []).map(inAlgorithm)];
}

/** The signs of vacuity that explain an open gap, and those that are no gap. */
export function openVacuity(answer: Answer, subject: Subject): readonly Warning[] {
  const { gaps } = settled(vacuityGaps(answer, subject), subject.others);
  return vacuityOf(answer, subject).filter(
    ({ untested }) =>
      untested === undefined ||
      gaps.some(({ name, isAccepted }) => name === untested.name && !isAccepted),
  );
}

/** The user edits a PlusCal algorithm, and not its translation. */
export function inAlgorithm(warning: VacuityWarning): VacuityWarning {
  const loc = algorithmPlaces(warning.loc.source)?.(warning.loc);
  return typeof loc === 'object' ? { ...warning, loc } : warning;
}

export function vacuityLine({ property, untested, message, loc }: Warning): string {
  return `${loc === undefined ? '' : `${formatLoc(loc)}: `}${untested?.name ?? property}: ${message}`;
}

/** A gap for each untested property, and for each untested conjunct of the others. */
export function vacuityGaps(answer: Answer, subject: Subject): readonly ModelGap[] {
  const { config, accepted } = subject;
  const causes = vacuityOf(answer, subject).flatMap(({ untested, parts }) =>
    untested === undefined ? [] : { untested, parts },
  );
  return [...groupBy(causes, ({ untested }) => untested.name)].map(([name, own]) => {
    const option = optionFor(subject, 'vacuous', name);
    const open = vacuityGap(own[0].untested, config, accepted.inConfig, option);
    if (own.some(({ parts }) => parts === undefined)) return open;
    const { property } = own[0].untested;
    const ids = own.flatMap(({ parts = [] }) => parts);
    return { ...open, closing: { name: property, file: placeOf(subject, property).file, ids } };
  });
}

/** @param option accepts the gap in place of a comment in the configuration */
export function vacuityGap(
  { name, title }: UntestedFormula,
  config: string,
  inConfig: AcceptedNames,
  option?: Acceptance,
): Gap {
  const comment: Acceptance = {
    syntax: 'own line',
    where: config,
    line: `\\* expect vacuous: ${name}`,
    isPresent: inConfig.vacuous?.includes(name) === true,
  };
  const model = config === COMMAND_LINE ? 'the model' : config;
  return gap('vacuous', name, `${title}, which ${model} never tests`, option ?? comment);
}

function translationGaps(subject: Subject): readonly Gap[] {
  return subject.mistranslated.map(({ module }) =>
    gap(
      'mistranslated',
      module,
      `the algorithm of ${module}, because its translation means something else`,
      acceptanceIn(subject, 'mistranslated', module),
    ),
  );
}

/** A VIEW can hide the behaviour that violates a temporal property. */
function viewGaps({ search }: Answer, subject: Subject): readonly Gap[] {
  return (search?.merged ?? []).map((name) =>
    gap(
      'merged',
      name,
      `${name} without the VIEW, which hides too many states`,
      acceptanceIn(subject, 'merged', name),
    ),
  );
}

/** The engine is chosen in the command, so the command also accepts its gaps. */
function engineGaps(answer: Answer, subject: Subject): readonly Gap[] {
  const { engine, unsound, unchecked = [], secondOpinion } = answer;
  const title = ENGINE_TITLES[engine];
  const acceptance = inCommand(subject);
  // Random walks are a sample, whichever checks the engine applies to them.
  const skipped = subject.steps === undefined ? unchecked : [];
  const gaps = skipped.map((check) =>
    gap(
      'unchecked',
      check.replace(/^\S+ /, ''),
      `${check}, which ${title} cannot decide`,
      acceptance,
    ),
  );
  if (subject.wanted === undefined) {
    const text = `what ${title} has left out, because Lockstep cannot parse the configuration`;
    gaps.push(gap('unchecked', 'configuration', text, acceptance));
  }
  if (unsound !== undefined)
    gaps.push(
      gap('unsound', engine, `the violations that this version of ${title} misses`, acceptance),
    );
  if (secondOpinion?.kind === 'none') {
    const text = `${title}'s answer, which Lockstep could not test: ${secondOpinion.why}`;
    gaps.push(gap('unconfirmed', engine, text, acceptance));
  }
  return gaps;
}
