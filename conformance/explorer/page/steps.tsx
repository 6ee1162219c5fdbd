/** Lists the steps that the specification or the code can take in the current state. */
import type { ComponentChildren, JSX } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import { groupBy } from '../../support/index.ts';
import { labelOf } from '../api/path.ts';
import type { About, Scene, Step, View } from '../api/types.ts';
import { Icon, Scroll } from './parts.tsx';

interface Props {
  readonly about: About;
  readonly view: View;
  /** The step that the keys would take. */
  readonly chosen: number;
  /**
   * Messages that were delivered or dropped, by their ids: to handle one again takes a duplicate.
   */
  readonly gone: ReadonlySet<string>;
  onTake(step: number): void;
  onExplain(action: string, parameters: readonly string[]): void;
  readonly children: ComponentChildren;
}

/** What tells steps with the same parameters apart: the fields in which their messages differ. */
function distinction(step: Step, steps: readonly Step[], scene: Scene | undefined): string {
  const fieldsOf = ({ message }: Step): ReadonlyMap<string, string> =>
    new Map(scene?.messages.find(({ id }) => id === message)?.fields);
  const alike = steps.filter(
    (other) => other !== step && other.parameters.join() === step.parameters.join(),
  );
  if (alike.length === 0) return '';
  const others = alike.map(fieldsOf);
  const own = [...fieldsOf(step)].filter(([name, text]) =>
    others.some((fields) => fields.get(name) !== text),
  );
  return own.map(([name, text]) => `${name} ${text}`).join(', ');
}

const labelIn = ({ inner, parameters }: Step): string =>
  inner === undefined ? parameters.join(', ') : labelOf(inner);

/**
 * The small print of one action's steps, which makes each button unique: by its message, or else by
 * its effect, or else by a number.
 */
function detailsOf(steps: readonly Step[], scene: Scene | undefined): readonly string[] {
  const refine = (
    details: readonly string[],
    more: (step: Step, rank: number) => string | undefined,
  ): readonly string[] => {
    const buttons = steps.map((step, n) => `${labelIn(step)} ${step.side} ${details[n]}`);
    const alike = groupBy([...buttons.keys()], (n) => buttons[n]);
    return steps.map((step, n) => {
      const same = alike.get(buttons[n]) ?? [n];
      const added = same.length > 1 ? more(step, same.indexOf(n) + 1) : undefined;
      return [details[n], added].filter(Boolean).join(', ');
    });
  };
  const byMessage = steps.map((step) => distinction(step, steps, scene));
  const byEffect = refine(byMessage, ({ effect }) => effect);
  return refine(byEffect, (_, rank) => `choice ${rank}`);
}

/** Explains the marked steps, or says that the path is already outside the bounds. */
function boundsText({ leftBoundsAt, steps }: View): string | undefined {
  if (leftBoundsAt !== undefined)
    return `${leftBoundsAt === 0 ? 'The initial state is outside' : `Step ${leftBoundsAt} left`} the bounds of this model, so a check takes no step from there. Walk and Search now ignore the bounds.`;
  return steps.some(({ leavesBounds }) => leavesBounds)
    ? 'A step with a dotted border leaves the bounds of this model.'
    : undefined;
}

const SIDES = { both: '', spec: 'specification only', code: 'code only' } as const;

interface StepProps {
  readonly step: Step;
  readonly chosen: boolean;
  readonly canBeTaken: boolean;
  /** It handles a message that is not in flight any more. */
  readonly isAgain: boolean;
  readonly detail: string;
  onTake(): void;
}

function StepButton({ step, chosen, canBeTaken, isAgain, detail, onTake }: StepProps): JSX.Element {
  const button = useRef<HTMLButtonElement>(null);
  useEffect(() => {
    if (chosen) button.current?.scrollIntoView({ block: 'nearest' });
  }, [chosen]);
  const label = labelIn(step);
  const outside = step.leavesBounds ? 'This step leaves the bounds of the model' : undefined;
  return (
    <li>
      <button
        ref={button}
        type="button"
        class="step"
        data-chosen={chosen}
        data-side={step.side}
        data-again={isAgain}
        data-outside={step.leavesBounds}
        title={
          isAgain
            ? 'This message was already delivered or dropped, so this step delivers a duplicate'
            : outside
        }
        disabled={!canBeTaken}
        onClick={onTake}
      >
        {/* Screen readers also announce the action. */}
        {label !== '' && <span class="for-readers">take {step.action} </span>}
        {label === '' ? 'take' : label}
        {label === '' && <span class="for-readers"> {step.action}</span>}
        {detail !== '' && <small>{detail}</small>}
        {step.logged !== undefined && <small>{step.logged}</small>}
        {step.side !== 'both' && (
          <span class="side">{step.logged === undefined ? SIDES[step.side] : 'log only'}</span>
        )}
      </button>
      {step.difference !== undefined && <pre class="difference">{step.difference}</pre>}
    </li>
  );
}

export function Steps({
  about,
  view,
  chosen,
  gone,
  onTake,
  onExplain,
  children,
}: Props): JSX.Element {
  const groups = groupBy(
    view.steps.map((step, number) => ({ ...step, number })),
    ({ action }) => action,
  );
  const disabled = about.actions.filter((action) => !groups.has(action.name));
  const hasCode = about.subject.kind === 'model';
  const isRecorded = about.recording !== undefined;
  const divergent = view.steps.filter((step) => step.side !== 'both').length;
  const bounds = boundsText(view);
  const details = new Map(
    [...groups].map(([action, steps]) => [action, detailsOf(steps, view.scene)]),
  );
  return (
    <section class="panel steps" aria-labelledby="steps-title">
      <h2 id="steps-title">
        Next steps <span class="count">{view.steps.length}</span>
        {view.leftBoundsAt !== undefined && <span class="outside">outside the bounds</span>}
      </h2>
      <Scroll label="Next steps">
        {divergent > 0 && (
          <p class="notice bad">
            <Icon name="fails" />{' '}
            {isRecorded
              ? 'The specification does not explain this line.'
              : 'Specification and code differ here.'}
          </p>
        )}
        {groups.size === 0 && <p class="quiet">{about.recording?.end ?? 'No step is enabled.'}</p>}
        {[...groups].map(([action, steps]) => (
          <div class="group" key={action}>
            <button
              type="button"
              class="name"
              title="Show this action's source and guards"
              onClick={() => onExplain(action, steps[0].parameters)}
            >
              {action}
            </button>
            <ul>
              {steps.map((step, n) => (
                <StepButton
                  key={step.number}
                  step={step}
                  chosen={step.number === chosen}
                  canBeTaken={step.side !== 'spec' || !hasCode}
                  detail={details.get(action)?.[n] ?? ''}
                  isAgain={step.message !== undefined && gone.has(step.message)}
                  onTake={() => onTake(step.number)}
                />
              ))}
            </ul>
          </div>
        ))}
        {bounds !== undefined && <p class="quiet bounds">{bounds}</p>}
        {disabled.length > 0 && !isRecorded && (
          <details class="disabled">
            <summary>
              {disabled.length === 1 ? '1 action is' : `${disabled.length} actions are`} not enabled
            </summary>
            {disabled.map(({ name }) => (
              <button
                type="button"
                class="name"
                key={name}
                title="Show which guard fails"
                onClick={() => onExplain(name, [])}
              >
                {name}
              </button>
            ))}
          </details>
        )}
        {children}
      </Scroll>
    </section>
  );
}
