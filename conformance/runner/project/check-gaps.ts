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
import { type Acceptance, type AcceptedNames, isAccepted } from '../notes/gaps.ts';
import { type Gap, gap } from '../notes/notes.ts';
import { COMMAND_LINE } from './overrides.ts';
import type { Subject } from './subject.ts';

export function checkGaps(answer: Answer, subject: Subject): readonly Gap[] {
  return [
    ...vacuityGaps(answer, subject),
    ...translationGaps(subject),
    ...viewGaps(answer, subject),
    ...engineGaps(answer, subject),
  ];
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

/** The signs of vacuity that the user has not accepted. They explain the open gaps. */
export function openVacuity(answer: Answer, subject: Subject): readonly Warning[] {
  const accepted = vacuityGaps(answer, subject).filter((one) => one.isAccepted);
  return vacuityOf(answer, subject).filter(({ untested }) =>
    accepted.every(({ name }) => name !== untested?.name),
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

/** A gap for each property of which no part was tested, and for each untested conjunct of others. */
export function vacuityGaps(answer: Answer, subject: Subject): readonly Gap[] {
  const { config, accepted } = subject;
  const causes = vacuityOf(answer, subject).flatMap(({ untested, parts }) =>
    untested === undefined ? [] : { untested, parts },
  );
  return [...groupBy(causes, ({ untested }) => untested.name)].map(([name, own]) => {
    const option = optionFor(subject, 'vacuous', name);
    const open = vacuityGap(own[0].untested, config, accepted.inConfig, option);
    return own.some(({ parts }) => parts === undefined)
      ? open
      : { ...open, parts: own.flatMap(({ parts = [] }) => parts) };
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
      inConfig(subject, 'mistranslated', module),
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
      inConfig(subject, 'merged', name),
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

function inConfig(subject: Subject, kind: Gap['of'], name: string): Acceptance {
  const { config: where, accepted } = subject;
  return optionFor(subject, kind, name) ?? { syntax: 'config', where, accepted: accepted.inConfig };
}

function inCommand({ accepted }: Subject): Acceptance {
  return { syntax: 'option', where: 'the command', accepted: accepted.inCommand };
}

/** Returns undefined if a comment should accept the gap. That needs a configuration file. */
function optionFor(subject: Subject, kind: Gap['of'], name: string): Acceptance | undefined {
  const option = inCommand(subject);
  return subject.config === COMMAND_LINE || isAccepted(option, kind, name) ? option : undefined;
}
