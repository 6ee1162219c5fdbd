/** Searches for a state: a question that is ready, or any expression of TLA+. */

import type { JSX } from 'preact';
import { useRef, useState } from 'preact/hooks';
import { counted, listOf, messageOf } from '../../support/index.ts';
import type { About, Path, SearchResult, Session } from '../api/types.ts';
import { Dialog } from './parts.tsx';
import { questionsFor } from './questions.ts';

interface Props {
  readonly session: Session;
  readonly from: Path;
  /** The user's latest expression, which outlives the dialog. */
  readonly expression: string | undefined;
  onExpression(expression: string): void;
  onFound(path: Path): void;
  onClose(): void;
}

type Progress =
  | { readonly kind: 'idle' }
  | { readonly kind: 'running'; readonly states: number }
  | { readonly kind: 'over'; readonly message: string; readonly failed: boolean };

function missText(
  { states, complete, isBounded }: Extract<SearchResult, { readonly found: false }>,
  { recording }: About,
): string {
  const seen = counted(states, 'state');
  if (!complete) return `Not found in ${seen}, but the search was incomplete.`;
  if (recording !== undefined)
    return `No state matches. The search checked the ${seen} from here to the last step.`;
  return isBounded
    ? `No state matches within the bounds of this model. The search checked the ${seen} that can be reached from here without leaving them.`
    : `No state matches. The search checked the ${seen} that can be reached from here.`;
}

/** Runs searches, one at a time. */
function useSearch({ session, from, onFound }: Props): {
  readonly progress: Progress;
  search(expression: string): void;
  stop(): void;
} {
  const [progress, setProgress] = useState<Progress>({ kind: 'idle' });
  const running = useRef(false);
  const search = async (expression: string): Promise<void> => {
    running.current = true;
    setProgress({ kind: 'running', states: 0 });
    try {
      const result = await session.search(from, expression, (states) => {
        setProgress({ kind: 'running', states });
        return running.current;
      });
      if (result.found) return onFound(result.path);
      setProgress({ kind: 'over', message: missText(result, session.about), failed: false });
    } catch (error) {
      setProgress({ kind: 'over', message: messageOf(error), failed: true });
    } finally {
      running.current = false;
    }
  };
  const stop = (): void => {
    running.current = false;
  };
  return { progress, search: (expression) => void search(expression), stop };
}

function Outcome({ progress }: { readonly progress: Progress }): JSX.Element {
  return (
    <output>
      {progress.kind === 'running' && `${counted(progress.states, 'state')} seen`}
      {progress.kind === 'over' && (
        <span class={progress.failed ? 'bad message' : 'message'}>{progress.message}</span>
      )}
    </output>
  );
}

export function Search(props: Props): JSX.Element {
  const { subject, properties, recording } = props.session.about;
  const questions = questionsFor(
    subject.kind === 'model' ? subject.protocol : recording?.protocol,
    properties,
  );
  const { expression = questions[0]?.expression ?? '', onExpression: setExpression } = props;
  const { progress, search, stop } = useSearch(props);
  const close = (): void => {
    stop();
    props.onClose();
  };
  return (
    <Dialog title="Search for a state" onClose={close}>
      <form
        class="search"
        onSubmit={(event) => {
          event.preventDefault();
          search(expression);
        }}
      >
        <fieldset>
          <legend>Find the nearest state from here with</legend>
          {questions.map((question) => (
            <label key={question.title}>
              <input
                type="radio"
                name="question"
                checked={expression === question.expression}
                onChange={() => setExpression(question.expression)}
              />
              {question.title}
            </label>
          ))}
        </fieldset>
        <label class="expression">
          or where this TLA+ expression is true
          <textarea
            rows={3}
            spellcheck={false}
            value={expression}
            onInput={(event) => setExpression(event.currentTarget.value)}
          />
        </label>
        {recording !== undefined && recording.trimmed.length > 0 && (
          <p class="quiet">
            The states of a log contain only parts of {listOf(recording.trimmed)}, so an invariant
            that reads them can be false in a correct run.
          </p>
        )}
        <div class="buttons">
          {progress.kind === 'running' ? (
            <button type="button" onClick={stop}>
              Stop
            </button>
          ) : (
            <button type="submit" class="primary" disabled={expression.trim() === ''}>
              Search
            </button>
          )}
          <Outcome progress={progress} />
        </div>
      </form>
    </Dialog>
  );
}
