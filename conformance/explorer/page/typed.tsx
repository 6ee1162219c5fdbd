/** A page on which one types a specification and has it checked, without installing anything. */

import type { JSX } from 'preact';
import { useId, useRef, useState } from 'preact/hooks';
import { messageOf } from '../../text/message.ts';
import type { Checked, Library, Subject, TextFile } from '../api/types.ts';

/** Two processes and a lock, with the mistake that everybody makes once. */
const EXAMPLE: readonly [module: string, config: string] = [
  `---- MODULE Lock ----
\\* Only one process may be inside. Each checks whether the lock is free, and then takes it. Is that enough?
VARIABLES lock, at
Process == {"p", "q"}

Init == lock = FALSE /\\ at = [i \\in Process |-> "outside"]

Look(i) == at[i] = "outside" /\\ ~lock /\\ at' = [at EXCEPT ![i] = "door"] /\\ UNCHANGED lock
Take(i) == at[i] = "door" /\\ lock' = TRUE /\\ at' = [at EXCEPT ![i] = "inside"]
Leave(i) == at[i] = "inside" /\\ lock' = FALSE /\\ at' = [at EXCEPT ![i] = "outside"]

Next == \\E i \\in Process : Look(i) \\/ Take(i) \\/ Leave(i)

Alone == ~(at["p"] = "inside" /\\ at["q"] = "inside")
====
`,
  'INIT Init\nNEXT Next\nINVARIANT Alone\n',
];

/** What was typed, for who goes to a counterexample and comes back. */
let typed = EXAMPLE;

function subjectOf([module, config]: typeof EXAMPLE): Extract<Subject, { readonly kind: 'spec' }> {
  const name = /MODULE\s+(\w+)/.exec(module)?.[1] ?? 'Typed';
  const files: readonly TextFile[] = [
    { path: `${name}.tla`, text: module },
    { path: `${name}.cfg`, text: config },
  ];
  return { kind: 'spec', module: `${name}.tla`, config: `${name}.cfg`, files };
}

type Outcome = { readonly states: number } | { readonly checked: Checked } | { readonly problem: string };

interface Props {
  readonly library: Library;
  /** Opens the specification where it goes wrong, or at its start. */
  onOpen(subject: Subject, trace: TextFile | undefined): void;
}

function Verdict({ checked }: { readonly checked: Checked }): JSX.Element {
  const { verdict, counts, said, printed } = checked;
  const words = [
    `${counts.distinct.toLocaleString('en')} distinct`,
    `${counts.generated.toLocaleString('en')} generated`,
    `depth ${counts.depth}`,
  ];
  return (
    <div class="verdict" data-verdict={verdict}>
      <pre>{said}</pre>
      <p class="quiet">States: {words.join(', ')}</p>
      {printed.length > 0 && <pre>{printed.join('\n')}</pre>}
    </div>
  );
}

export function Typed({ library, onOpen }: Props): JSX.Element {
  const [[module, config], setTexts] = useState(typed);
  const [outcome, setOutcome] = useState<Outcome | undefined>();
  const goesOn = useRef(true);
  const ids = [useId(), useId()] as const;
  const isRunning = outcome !== undefined && 'states' in outcome;
  const checked = outcome !== undefined && 'checked' in outcome ? outcome.checked : undefined;
  const type = (texts: typeof EXAMPLE): void => {
    typed = texts;
    setTexts(texts);
  };
  const run = async (): Promise<void> => {
    goesOn.current = true;
    setOutcome({ states: 0 });
    const progress = (states: number): boolean => {
      if (goesOn.current) setOutcome({ states });
      return goesOn.current;
    };
    try {
      setOutcome({ checked: await library.check(subjectOf([module, config]), progress) });
    } catch (error) {
      setOutcome({ problem: messageOf(error) });
    }
  };
  const open = (): void => {
    const text = checked?.trace;
    onOpen(subjectOf([module, config]), text === undefined ? undefined : { path: 'counterexample.itf.json', text });
  };
  return (
    <section class="typed" aria-labelledby="typed-title">
      <h2 id="typed-title">Type a specification and check it</h2>
      <label for={ids[0]}>Module</label>
      <textarea id={ids[0]} rows={18} spellcheck={false} value={module} onInput={(event) => type([event.currentTarget.value, config])} />
      <label for={ids[1]}>Configuration</label>
      <textarea id={ids[1]} rows={4} spellcheck={false} value={config} onInput={(event) => type([module, event.currentTarget.value])} />
      <p class="buttons">
        <button type="button" class="primary" disabled={isRunning} onClick={() => void run()}>
          Check
        </button>
        {isRunning && (
          <button type="button" onClick={() => (goesOn.current = false)}>
            Stop
          </button>
        )}
        <button type="button" onClick={open}>
          {checked?.trace === undefined ? 'Step through it' : 'See how it happens'}
        </button>
      </p>
      <output aria-live="polite">
        {isRunning && `${outcome.states.toLocaleString('en')} states…`}
        {checked !== undefined && <Verdict checked={checked} />}
        {outcome !== undefined && 'problem' in outcome && <pre class="notice bad">{outcome.problem}</pre>}
      </output>
    </section>
  );
}
