/**
 * Shows the step that a report's link points at as the failure of the link's state, in which all
 * properties may still hold.
 */

import type { Cause } from '../api/cause.ts';
import { actionOf, differenceQuery, headlineOf, type StepDifference } from '../api/difference.ts';
import type { Link } from '../api/link.ts';
import { type Call, callOf, differingIn, keyOf, labelOf, pathTo } from '../api/path.ts';
import type { About, View } from '../api/types.ts';

export interface Reported {
  /** The key of the path to the step. The cause is true only of this path. */
  readonly path: string;
  readonly difference: StepDifference;
  /**
   * The same difference, unless the page found it by running the code. Only this one stays in the
   * URL.
   */
  readonly ofLink: StepDifference | undefined;
  /** The step's action, if the specification has it. */
  readonly call: Call | undefined;
  /** Set if the page cannot run the code, but the specification explains the difference. */
  readonly cause?: Cause | undefined;
}

/** The first step on which the page's own code and specification differ. */
function foundIn({ steps, failure }: View): StepDifference | undefined {
  const step = differingIn(steps);
  if (step === undefined || failure !== undefined) return undefined;
  const onlyOneSide = step.side === 'code' ? 'code-only' : 'spec-only';
  return {
    kind: step.difference === undefined ? onlyOneSide : 'disagree',
    step: labelOf(step),
    detail: step.difference,
  };
}

/** @param view the state that the link leads to */
export function reportedBy(link: Link, about: About, view: View): Reported | undefined {
  const isLinkedState = link.state === view.fingerprint && link.story === undefined;
  const difference = isLinkedState ? (link.difference ?? foundIn(view)) : undefined;
  return difference && { ...reportedAt(about, view, difference), ofLink: link.difference };
}

/** A difference in the next step of a view. */
export function reportedAt(about: About, view: View, difference: StepDifference): Reported {
  const calls = about.actions.flatMap(({ name, parameters }) =>
    parameters.map((values) => ({ action: name, parameters: values })),
  );
  // Without `call`, a race's label still begins with a call, which is the best action to show.
  const call =
    callOf(difference, calls) ??
    calls.find(
      (one) => one.action === actionOf(difference) && difference.step.startsWith(labelOf(one)),
    );
  return { path: keyOf(view.path), difference, ofLink: undefined, call };
}

/** Whether a link points at another step than the one that the page was opened with. */
export function reportsAnother({ trail, difference }: Link, known: Reported | undefined): boolean {
  return (
    difference !== undefined &&
    (keyOf(pathTo(trail.path, trail.at)) !== known?.path ||
      differenceQuery(difference) !== differenceQuery(known?.ofLink))
  );
}

/** The view with the reported step as its failure. */
export function withReported(view: View, reported: Reported | undefined): View {
  if (reported === undefined) return view;
  const { difference, ofLink, call } = reported;
  const cause = foundIn(view)?.step === difference.step ? view.cause : reported.cause;
  // The page cannot confirm a link's claim, and the code may have been fixed since.
  const detail =
    ofLink !== undefined
      ? `From the report${difference.detail === undefined ? '.' : `: ${difference.detail}`}`
      : difference.detail;
  const servers =
    view.scene?.servers.map(({ name }) => name).filter((name) => name === call?.parameters[0]) ??
    [];
  const failure = {
    property: call?.action ?? difference.step,
    diverges: true,
    sentence: headlineOf(difference),
    ...(detail === undefined ? {} : { detail }),
    servers,
    variables: [],
  };
  return { ...view, failure, cause };
}
