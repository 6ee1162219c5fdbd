/**
 * An action in the specification and in the code, side by side, with the guards that hold and that
 * fail. The definitions that it uses open in place.
 */

import type { JSX } from 'preact';
import { useEffect, useId, useMemo, useState } from 'preact/hooks';
import { messageOf } from '../../support/index.ts';
import type { Texts } from '../api/host.ts';
import type { Change, Guard, Path, Place, Rule, Session, UserFunction } from '../api/types.ts';
import {
  definitionOf,
  languageOf,
  linesOf,
  neighbours,
  type Token,
  tokens,
  wayTo,
} from './definitions.ts';
import { Icon, Scroll } from './parts.tsx';

/** An action with parameters, and the state that its guards are evaluated in. */
export interface Explained {
  readonly action: string;
  readonly parameters: readonly string[];
  readonly path: Path;
  /** It was taken from there: the state is the one before. */
  readonly taken: boolean;
  /**
   * The sides on which the action is enabled. A false condition on such a side only selects a
   * branch.
   */
  readonly enabled: { readonly spec: boolean; readonly code: boolean };
}

interface Loaded {
  readonly guards: readonly Guard[];
  readonly texts: Texts;
  readonly problem: string | undefined;
}

const NOTHING: Loaded = { guards: [], texts: new Map(), problem: undefined };

/** The texts of both sides with those of the files that they name. */
async function textsAround(session: Session, places: readonly Place[]): Promise<Texts> {
  const texts = new Map<string, string>();
  const load = async (path: string): Promise<void> => {
    if (texts.has(path)) return;
    const text = await session.text(path).catch(() => undefined);
    if (text === undefined) return;
    texts.set(path, text);
    await Promise.all(neighbours(path, text).map(load));
  };
  await Promise.all(places.map(({ path }) => load(path)));
  return texts;
}

/**
 * The texts of both sides, and the guards. What cannot be said of the guards does not hide the
 * texts.
 */
function useSource(session: Session, explained: Explained | undefined): Loaded {
  const [loaded, setLoaded] = useState<Loaded>(NOTHING);
  useEffect(() => {
    let current = true;
    const load = async (): Promise<Loaded> => {
      const about = session.about.actions.find((a) => a.name === explained?.action);
      if (about === undefined || explained === undefined) return NOTHING;
      const texts = await textsAround(
        session,
        about.code === undefined ? [about.spec] : [about.spec, about.code],
      );
      try {
        return {
          texts,
          guards: await session.guards(explained.path, explained.action, explained.parameters),
          problem: undefined,
        };
      } catch (error) {
        return { texts, guards: [], problem: messageOf(error) };
      }
    };
    load().then(
      (found) => current && setLoaded(found),
      (error: unknown) => current && setLoaded({ ...NOTHING, problem: String(error) }),
    );
    return () => {
      current = false;
    };
  }, [session, explained]);
  return loaded;
}

/** A guard below an `\\E` can be both: true for one message, false for another. */
const RESULTS = {
  holds: 'holds',
  fails: 'fails',
  both: 'holds for some and fails for others',
  'not reached': 'was not reached',
} as const;

/** What all lines of a side need to know. */
interface Side {
  readonly texts: Texts;
  readonly guards: readonly Guard[];
  readonly changes: readonly Change[];
  /** The text of the guard to highlight. */
  readonly rule: string | undefined;
  /** The number of the line that threw an exception. */
  readonly marked?: number | undefined;
  /** Names that are open from the start, one inside the other. */
  readonly way: readonly string[];
}

interface WordProps {
  readonly token: Token;
  /** What it stands for, where that can be opened. */
  readonly target: Place | undefined;
  readonly open: boolean;
  onToggle(name: string): void;
}

function Word({ token: { kind, text }, target, open, onToggle }: WordProps): JSX.Element {
  if (target === undefined) return <span class={kind}>{text}</span>;
  return (
    <button
      type="button"
      class="definition"
      aria-expanded={open}
      title={`${target.path}:${target.line}`}
      onClick={() => onToggle(text)}
    >
      {text}
    </button>
  );
}

interface LinesProps {
  readonly side: Side;
  readonly place: Place;
  readonly depth: number;
}

function Lines({ side, place, depth }: LinesProps): JSX.Element {
  const { texts, guards, changes, rule, marked, way } = side;
  const [toggled, setToggled] = useState<ReadonlySet<string>>(new Set());
  const isOpen = (name: string): boolean => (way[depth] === name) !== toggled.has(name);
  const toggle = (name: string): void => {
    const next = new Set(toggled);
    if (!next.delete(name)) next.add(name);
    setToggled(next);
  };
  const language = languageOf(place.path);
  const within = ({ place: at }: { readonly place: Place }, line: number): boolean =>
    at.path === place.path && line >= at.line && line <= at.endLine;
  const told = new Set<string>();
  return (
    <ol data-depth={depth}>
      {linesOf(texts, place).map((line, n) => {
        const number = place.line + n;
        const guard = guards.find((g) => within(g, number));
        const first = guard?.place.line === number;
        const change = changes.find((c) => c.place.path === place.path && c.place.line === number);
        const opened: (readonly [name: string, target: Place])[] = [];
        const words = tokens(line, language).map((token, i) => {
          const target =
            token.kind === 'name' ? definitionOf(texts, language, token.text) : undefined;
          const isItself =
            target !== undefined && within({ place }, target.line) && target.path === place.path;
          // Only where it stands first: below, the same name would open the same lines again.
          if (target !== undefined && !isItself && isOpen(token.text) && !told.has(token.text))
            opened.push([token.text, target]);
          if (target !== undefined) told.add(token.text);
          return (
            <Word
              key={String(i)}
              token={token}
              target={isItself ? undefined : target}
              open={isOpen(token.text)}
              onToggle={toggle}
            />
          );
        });
        return (
          <>
            {change?.instead.map((text) => (
              <li key={`was ${text}`} data-change="removed">
                <span class="line-number" />
                <span class="sign">−</span>
                <code>{text}</code>
              </li>
            ))}
            <li
              key={String(number)}
              data-guard={guard?.result}
              data-marked={number === marked || undefined}
              data-rule={rule !== undefined && line.includes(rule)}
              data-change={changes.some((c) => within(c, number)) ? 'added' : undefined}
            >
              <span class="line-number" aria-hidden="true">
                {number}
              </span>
              <span class="sign">
                {first && guard.result !== 'not reached' && <Icon name={guard.result} />}
              </span>
              <code>{line === '' ? ' ' : words}</code>
              {first && <span class="for-readers">{`(this guard ${RESULTS[guard.result]})`}</span>}
            </li>
            {opened.map(([name, target]) => (
              <li key={`in ${name}`} class="within">
                <Lines side={side} place={target} depth={depth + 1} />
              </li>
            ))}
          </>
        );
      })}
    </ol>
  );
}

interface ListingProps extends Omit<Side, 'way'> {
  readonly title: string;
  readonly place: Place;
}

function Listing({ title, place, ...side }: ListingProps): JSX.Element {
  const { texts, changes, rule, guards } = side;
  const way = useMemo(() => {
    const isThere = (at: Place): boolean =>
      (rule !== undefined && linesOf(texts, at).some((line) => line.includes(rule))) ||
      changes.some(
        (c) => c.place.path === at.path && c.place.line >= at.line && c.place.line <= at.endLine,
      );
    return rule === undefined && changes.length === 0 ? [] : (wayTo(texts, place, isThere) ?? []);
  }, [texts, changes, rule, place]);
  const isHere = ({ place: at }: Guard): boolean =>
    at.path === place.path && at.line >= place.line && at.line <= place.endLine;
  const elsewhere = guards.filter((guard) => !isHere(guard) && guard.result !== 'not reached');
  return (
    <figure class="listing">
      <figcaption>
        {title} <span class="quiet">{`${place.path}:${place.line}`}</span>
      </figcaption>
      {elsewhere.length > 0 && (
        <ul class="elsewhere" aria-label="Guards in other definitions">
          {elsewhere.map(({ text: guard, place: at, result }) => (
            <li
              key={`${at.line} ${guard}`}
              data-guard={result}
              title={`${guard} ${RESULTS[result]}, ${at.path}:${at.line}`}
            >
              {result !== 'not reached' && <Icon name={result} />}
              <code>{guard}</code>
              <span class="quiet">line {at.line}</span>
            </li>
          ))}
        </ul>
      )}
      <Scroll label={title}>
        <Lines
          key={`${place.line} ${way.join(' ')}`}
          side={{ ...side, way }}
          place={place}
          depth={0}
        />
      </Scroll>
    </figure>
  );
}

/** The page does not run a user's code, so it has no results for the guards. */
function UserListing({ path, line, text, marked }: UserFunction): JSX.Element {
  const place = { path, line, endLine: line + text.split('\n').length - 1 };
  // Empty lines stand for the start of the file, so that the function keeps its line numbers.
  const texts = new Map([[path, '\n'.repeat(line - 1) + text]]);
  return (
    <Listing
      title="Code"
      place={place}
      texts={texts}
      guards={[]}
      changes={[]}
      rule={undefined}
      marked={marked}
    />
  );
}

interface Props {
  readonly session: Session;
  readonly explained: Explained | undefined;
  /** The rule to highlight, if a story ends here. */
  readonly rule: Rule | undefined;
  onExplain(action: string, parameters: readonly string[]): void;
}

export function Source({ session, explained, rule, onExplain }: Props): JSX.Element {
  const { about } = session;
  const { guards, texts, problem } = useSource(session, explained);
  const id = useId();
  const action = about.actions.find((a) => a.name === explained?.action);
  const functions = about.subject.kind === 'spec' ? about.subject.functions : undefined;
  const ofUser = functions?.find((one) => one.action === action?.name);
  const isRuled = action !== undefined && action.name === rule?.action;
  /** Where an action can be taken, no guard of it fails. */
  const guardsOf = (side: Guard['side']): readonly Guard[] =>
    guards
      .filter((g) => g.side === side)
      .map((g) =>
        g.result === 'fails' && explained?.enabled[side] === true
          ? { ...g, result: 'not reached' }
          : g,
      );
  const listing = (
    title: string,
    side: Guard['side'],
    changes: readonly Change[],
    text: string | undefined,
  ): JSX.Element | null => {
    const place = action?.[side];
    if (place === undefined || !texts.has(place.path)) return null;
    return (
      <Listing
        title={title}
        place={place}
        texts={texts}
        guards={guardsOf(side)}
        changes={changes}
        rule={isRuled ? text : undefined}
      />
    );
  };
  return (
    <section class="panel source" aria-labelledby="source-title">
      <h2 id="source-title">
        <label for={id}>Action</label>
        <select
          id={id}
          value={action?.name ?? ''}
          onChange={(event) => onExplain(event.currentTarget.value, [])}
        >
          {action === undefined && <option value="">choose one</option>}
          {about.actions.map(({ name }) => (
            <option key={name}>{name}</option>
          ))}
        </select>
        {explained !== undefined &&
          action !== undefined &&
          explained.parameters.length > 0 &&
          action.parameters.length > 0 && (
            <select
              aria-label="Parameters"
              value={explained.parameters.join(', ')}
              onChange={(event) =>
                onExplain(action.name, action.parameters[event.currentTarget.selectedIndex] ?? [])
              }
            >
              {action.parameters.map((list) => (
                <option key={list.join(', ')}>{list.join(', ')}</option>
              ))}
            </select>
          )}
        {action !== undefined && (
          <span class="quiet">
            {explained?.taken === true ? 'as it was taken' : 'in this state'}
          </span>
        )}
        {action !== undefined && guards.some(({ result }) => result === 'both') && (
          <span class="quiet legend">
            <Icon name="both" /> true for some choices, such as messages, and false for others
          </span>
        )}
      </h2>
      {problem !== undefined && <p class="notice">{problem}</p>}
      {action === undefined && (
        <p class="quiet">
          Take a step, or choose an action, to see its specification and its code here, with the
          guards that hold and those that fail.
        </p>
      )}
      <div class="listings">
        {listing('Specification', 'spec', [], rule?.text)}
        {listing('Code', 'code', about.changes, rule?.code)}
        {ofUser !== undefined && <UserListing {...ofUser} />}
      </div>
    </section>
  );
}
