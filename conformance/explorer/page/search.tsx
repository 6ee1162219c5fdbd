/** Searches for a state: a question that is ready, or any expression of TLA+. */

import type { JSX } from 'preact';
import { useRef, useState } from 'preact/hooks';
import { counted, messageOf } from '../../support/index.ts';
import type { Path, Session } from '../api/types.ts';
import { Dialog } from './parts.tsx';
import { questionsFor } from './questions.ts';

interface Props {
  readonly session: Session;
  readonly from: Path;
  onFound(path: Path): void;
  onClose(): void;
}

type Progress =
  | { readonly kind: 'idle' }
  | { readonly kind: 'running'; readonly states: number }
  | { readonly kind: 'over'; readonly message: string; readonly failed: boolean };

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
      const message = result.complete
        ? `No state matches. The search covered all ${counted(result.states, 'state')} that can be reached from here.`
        : `Not found in ${counted(result.states, 'state')}, but the search was incomplete.`;
      setProgress({ kind: 'over', message, failed: false });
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
  const { subject, properties } = props.session.about;
  const questions = questionsFor(
    subject.kind === 'model' ? subject.protocol : undefined,
    properties,
  );
  const [expression, setExpression] = useState(questions[0]?.expression ?? '');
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
