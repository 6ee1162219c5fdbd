/**
 * Selects the steps that lead to a failure, by following which step read what an earlier step had
 * changed.
 */
import { type Account, type Change, overlap, type Part } from '../../checker/index.ts';
import { truncate } from '../../support/index.ts';
import type { ChainStep } from '../api/cause.ts';

export interface Event extends Account {
  readonly step: number;
  readonly action: string;
  readonly label: string;
  readonly isWrong: boolean;
}

const MAX_TEXT = 150;
const MAX_CHANGES = 6;

const touches = (parts: readonly Part[], part: Part): boolean =>
  parts.some((other) => overlap(part, other));
const written = ({ changes }: Event): readonly Part[] => changes.map(({ part }) => part);

/** The last step, the wrong steps, and all steps on which they or the `read` parts depend. */
export function leadingTo(events: readonly Event[], read: readonly Part[]): readonly Event[] {
  const needed = [...read];
  const kept = events.toReversed().filter((event, n) => {
    const matters =
      n === 0 || event.isWrong || written(event).some((part) => touches(needed, part));
    if (matters) needed.push(...event.reads);
    return matters;
  });
  return kept.reverse();
}

/**
 * The steps that last changed what the wrong step read, that step, the steps that depend on a wrong
 * step, the later steps that last changed the `read` parts, and the last step.
 * @param omitted the parts that the wrong step should have changed
 */
export function around(
  events: readonly Event[],
  wrong: Event,
  omitted: readonly Part[],
  read: readonly Part[],
): readonly Event[] {
  const earlier = events.filter(({ step }) => step < wrong.step);
  const sources = wrong.reads.map((part) =>
    earlier.findLast((event) => touches(written(event), part)),
  );
  const ends = [
    events.at(-1),
    ...read.map((part) => events.findLast((event) => touches(written(event), part))),
  ];
  const affected = [...omitted];
  return events.filter((event) => {
    if (event.step < wrong.step) return sources.includes(event);
    const depends = event.isWrong || event.reads.some((part) => touches(affected, part));
    if (depends) affected.push(...written(event));
    return depends || ends.includes(event);
  });
}

function changeText({ name, left, right, isElement }: Change): string {
  if (isElement) return right === undefined ? `${name} loses ${left}` : `${name} gains ${right}`;
  if (right === undefined) return `${name} removed (was ${left})`;
  return left === undefined ? `${name} = ${right}` : `${name}: ${left} → ${right}`;
}

/** Describes the selected steps. @param all the steps of the path */
export function chainOf(
  selected: readonly Event[],
  all: readonly Event[],
  read: readonly Part[],
): readonly ChainStep[] {
  const first = selected.findIndex(({ isWrong }) => isWrong);
  return selected.map(({ step, label, isWrong, taken, guards, changes }, n) => {
    const later = [
      ...(n < first ? [] : read),
      ...selected.slice(n + 1).flatMap(({ reads }) => reads),
    ];
    const used = changes.filter(({ part }) => first < 0 || isWrong || touches(later, part));
    const texts = (used.length > 0 ? used : changes).map((change) => ({
      text: truncate(changeText(change), MAX_TEXT),
      isRead: first < 0 && touches(read, change.part),
    }));
    const inputs = taken.map(({ part, text }) => {
      const sender = all.findLast((event) => event.step < step && touches(written(event), part));
      const isAgain = all.some(
        (event) =>
          event.step > (sender?.step ?? step) &&
          event.step < step &&
          event.label === label &&
          event.taken.some((one) => one.text === text),
      );
      // Fields are left to the sender's row, except in a wrong step.
      const name =
        !isWrong && (first >= 0 || (sender !== undefined && selected.includes(sender)))
          ? text.replace(/(?<=^\w+)\[.*/, '')
          : text;
      return `${truncate(name, MAX_TEXT)}${sender === undefined ? '' : ` of step ${sender.step}`}${isAgain ? ', used again' : ''}`;
    });
    const more =
      texts.length > MAX_CHANGES
        ? [{ text: `and ${texts.length - MAX_CHANGES} more`, isRead: false }]
        : [];
    return {
      step,
      label,
      isWrong,
      inputs,
      guards: first >= 0 ? [] : guards.map((guard) => truncate(guard, MAX_TEXT)),
      changes: [...texts.slice(0, MAX_CHANGES), ...more],
    };
  });
}
