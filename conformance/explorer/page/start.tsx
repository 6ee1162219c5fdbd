/** The start page, which lists the stories, the guided stories, the real bugs and the models. */
import type { ComponentChildren, JSX } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { counted } from '../../support/index.ts';
import { pageFileOf } from '../api/bug-page.ts';
import { joinNames } from '../api/link.ts';
import type { Served } from '../api/served.ts';
import type { StoryLibrary } from '../api/story.ts';
import type { Library } from '../api/types.ts';
import { Token, termClass } from './board.tsx';
import { allDrafts, moduleName, PLAYGROUND } from './drafts.ts';
import { servedSubject } from './hosted.ts';
import { FileButton } from './parts.tsx';
import { Running } from './running.tsx';
import { ThemeButton } from './toolbar.tsx';
import { usualFirst } from './usual.ts';

interface Props {
  readonly library: StoryLibrary;
  readonly problem: string | undefined;
  onFiles(files: readonly File[]): void;
}

type Protocol = Library['protocols'][number];

const link = (...names: readonly string[]): string => `#${joinNames(...names)}`;

/** This many reported bugs are listed before one asks for more. */
const FIRST_REPORTS = 4;

const isPart = (protocol: string): boolean => protocol.includes('/');

function Models({
  protocol,
  models,
}: {
  readonly protocol: string;
  readonly models: Protocol['models'];
}): JSX.Element {
  return (
    <ul class="models">
      {models.map(({ name, purpose, states }) => (
        <li key={name}>
          <a href={link(protocol, name)}>{name}</a>
          <span>{purpose}</span>
          {states !== undefined && <small>{states.toLocaleString('en')} states</small>}
        </li>
      ))}
    </ul>
  );
}

function ProtocolSection({ protocol }: { readonly protocol: Protocol }): JSX.Element {
  const { name, title } = protocol;
  const models = usualFirst(protocol.models);
  return (
    <section class="protocol">
      <h3>{title}</h3>
      <Models protocol={name} models={models.slice(0, 1)} />
      {models.length > 1 && (
        <details>
          <summary>{counted(models.length - 1, 'more model')}</summary>
          <Models protocol={name} models={models.slice(1)} />
        </details>
      )}
    </section>
  );
}

type Bug = Protocol['mutants'][number] & { readonly protocol: Protocol };

function Bugs({ bugs }: { readonly bugs: readonly Bug[] }): JSX.Element {
  return (
    <ul class="models bugs">
      {bugs.map(({ id, protocol, title, why, breaks, model }) => (
        <li key={`${protocol.name} ${id}`}>
          <a href={link(protocol.name, model, id)}>{title}</a>
          <span>{why}</span>
          <small>
            {protocol.title}
            {breaks !== '' && `: ${breaks}`}
          </small>
        </li>
      ))}
    </ul>
  );
}

function Reports({ reports }: Pick<Bug, 'reports'>): JSX.Element {
  return (
    <ul class="stories reports">
      {reports.map((report) => (
        <li key={report.id}>
          <a href={pageFileOf(report)}>{report.title}</a>
          <p>{report.summary}</p>
        </li>
      ))}
    </ul>
  );
}

function Protocols({ protocols }: Pick<Library, 'protocols'>): JSX.Element {
  return (
    <div class="protocols">
      {protocols.map((protocol) => (
        <ProtocolSection key={protocol.name} protocol={protocol} />
      ))}
    </div>
  );
}

/** Each report has its own page. The mutants without a report are collapsed. */
function BugCatalogue({ library }: Pick<Props, 'library'>): JSX.Element {
  const bugs = library.protocols.flatMap((protocol) =>
    protocol.mutants.map((mutant): Bug => ({ ...mutant, protocol })),
  );
  const reports = bugs.flatMap((bug) => bug.reports);
  const others = bugs.filter((bug) => bug.reports.length === 0);
  return (
    <section aria-labelledby="bugs-title">
      <h2 id="bugs-title">Bugs that real systems had</h2>
      <p class="quiet">
        Each page plants the mistake in Lockstep's code, opens at the broken state, and links to the
        original report.
      </p>
      <Reports reports={reports.slice(0, FIRST_REPORTS)} />
      <details>
        <summary>{reports.length - FIRST_REPORTS} more real bugs</summary>
        <Reports reports={reports.slice(FIRST_REPORTS)} />
      </details>
      <details>
        <summary>{others.length} more possible bugs</summary>
        <Bugs bugs={others} />
      </details>
    </section>
  );
}

/** Links to the subject that `lockstep explore` was given, and to the playground's latest draft. */
function OwnWork(): JSX.Element | null {
  const [served, setServed] = useState<Served['opened']>();
  const [[draft]] = useState(allDrafts);
  useEffect(() => void servedSubject().then(setServed), []);
  if (served === undefined && draft === undefined) return null;
  return (
    <section aria-labelledby="work-title">
      <h2 id="work-title">Your models</h2>
      <ul class="work">
        {served !== undefined && (
          <li>
            <a href={served.link}>{served.title}</a>
          </li>
        )}
        {draft !== undefined && (
          <li>
            <a href={link(PLAYGROUND)}>{moduleName(draft)}, your latest draft</a>
          </li>
        )}
      </ul>
    </section>
  );
}

function OwnFiles({ problem, onFiles }: Pick<Props, 'problem' | 'onFiles'>): JSX.Element {
  const section = useRef<HTMLElement>(null);
  // The page is long, so the message about a link would otherwise be out of sight.
  useEffect(() => {
    if (problem !== undefined) section.current?.scrollIntoView({ block: 'center' });
  }, [problem]);
  return (
    <section class="own" aria-labelledby="own-title" ref={section}>
      <h2 id="own-title">Your own specification</h2>
      {problem !== undefined && (
        <pre class="notice bad problem" role="alert">
          {problem}
        </pre>
      )}
      <p>
        <a href={link(PLAYGROUND)}>Type one here</a>, and this page checks whether it holds.
      </p>
      <p>
        Drop a specification (its .tla and .cfg files) or the .ndjson logs of a cluster anywhere on
        this page. They stay in this browser, but a link that you share contains the specification.
      </p>
      <FileButton onFiles={onFiles}>Choose files</FileButton>
    </section>
  );
}

export function Frame({ children }: { readonly children: ComponentChildren }): JSX.Element {
  return (
    <div class="start">
      <header class="toolbar">
        <h1>
          <a class="home" href="#/">
            Lockstep explorer
          </a>
        </h1>
        <div class="tools end">
          <ThemeButton />
        </div>
      </header>
      <main>{children}</main>
    </div>
  );
}

export function Start({ library, problem, onFiles }: Props): JSX.Element {
  return (
    <Frame>
      <OwnWork />
      <section class="hero" aria-labelledby="lead">
        <h2 id="lead">Watch consensus work, and see how it fails</h2>
        <p>
          Four stories of a minute each, run on the real code. Each has a switch that removes one
          rule, so you can see what the rule saves.
        </p>
        <ol class="story-list">
          {library.stories.map(({ id, title, question, protocols }, n) => (
            <li key={id} class={termClass(n + 1)}>
              <a href={link('story', id)}>
                <Token cell={{ text: String(n + 1), term: n + 1 }} />
                <span class="eyebrow">{protocols.join(' beside ')}</span> <strong>{title}</strong>{' '}
                <span>{question}</span>
              </a>
            </li>
          ))}
        </ol>
      </section>
      <section aria-labelledby="running-title">
        <h2 id="running-title">A cluster at work</h2>
        <Running library={library} />
        <p>
          <a href={link('raft', 'replication')}>Take the steps yourself</a>: every state shows the
          TLA+ specification beside the TypeScript.
        </p>
      </section>
      <section aria-labelledby="guided-title">
        <h2 id="guided-title">More stories, one message at a time</h2>
        <ul class="stories">
          {library.guidedStories.map(({ id, title, summary }) => (
            <li key={id}>
              <a href={link('story', id)}>{title}</a>
              <p>{summary}</p>
            </li>
          ))}
        </ul>
      </section>
      <BugCatalogue library={library} />
      <section aria-labelledby="protocols-title">
        <h2 id="protocols-title">Protocols and their models</h2>
        <Protocols protocols={library.protocols.filter(({ name }) => !isPart(name))} />
        <details>
          <summary>Their variants, and storage</summary>
          <Protocols protocols={library.protocols.filter(({ name }) => isPart(name))} />
        </details>
      </section>
      <OwnFiles problem={problem} onFiles={onFiles} />
    </Frame>
  );
}
