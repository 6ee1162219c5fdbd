/**
 * Lets the models of a module complement each other. One scenario often switches off an action or a
 * property, so its gap closes if another model covers the same thing. Everything here is plain
 * data, because it passes between threads, shards and the cache.
 */
import type { Acceptance } from '../notes/gaps.ts';
import { bound, type Fact, type Gap, gap } from '../notes/notes.ts';

/** What one model contributes. An id names an action, a property or a part of a property. */
export interface Evidence {
  readonly config: string;
  readonly covered: readonly string[];
  /** The ids of the actions that a comment in the configuration accepts as untaken. */
  readonly accepted: readonly string[];
}

export interface ModelGap extends Gap {
  /** Set if other models can close the gap. */
  readonly closing?: Closing;
}

interface Closing {
  /** The name of the action or the property, and the file that defines it. */
  readonly name: string;
  readonly file: string;
  /** The gap closes if all of these are covered. */
  readonly ids: readonly string[];
}

/** For each id, the first configuration that covers it, and the first one that accepts it. */
export interface Coverers {
  readonly covering: ReadonlyMap<string, string>;
  readonly accepting: ReadonlyMap<string, string>;
  /** The configurations whose further states may close a gap that is still open. */
  readonly unfinished: readonly string[];
}

export function coverersOf(
  models: readonly Evidence[],
  unfinished: readonly string[] = [],
): Coverers {
  const index = (key: 'covered' | 'accepted'): ReadonlyMap<string, string> =>
    new Map(models.toReversed().flatMap((model) => model[key].map((id) => [id, model.config])));
  return { covering: index('covered'), accepting: index('accepted'), unfinished };
}

const MAX_NAMED = 3;

export function unfinishedFact(configs: readonly string[]): Fact {
  const more = configs.length > MAX_NAMED ? ` and ${configs.length - MAX_NAMED} more` : '';
  const names = configs.slice(0, MAX_NAMED).join(', ') + more;
  return bound(
    'Not checked',
    configs.length > 0 &&
      `whether the later states of ${names} close a gap. A check of the whole folder decides that, with --include slow for a slow model`,
  );
}

/** A gap that the configurations in `by` have closed. */
export interface ClosedGap extends Pick<Gap, 'of' | 'name'> {
  readonly by: readonly string[];
}

export interface Settled {
  /** The gaps that remain, whether open or accepted. */
  readonly gaps: readonly ModelGap[];
  readonly closed: readonly ClosedGap[];
}

export function settled(gaps: readonly ModelGap[], others: Coverers = coverersOf([])): Settled {
  const judged = gaps.map((one) => ({ one, by: configsFor(one, others.covering) }));
  return {
    gaps: judged.flatMap(({ one, by }) => (by === undefined ? withAcceptance(one, others) : [])),
    closed: judged.flatMap(({ one: { of, name }, by }) => (by ? { of, name, by } : [])),
  };
}

function configsFor(
  { closing }: ModelGap,
  configs: ReadonlyMap<string, string>,
): readonly string[] | undefined {
  if (closing === undefined || !closing.ids.every((id) => configs.has(id))) return undefined;
  return [...new Set(closing.ids.flatMap((id) => configs.get(id) ?? []))];
}

function withAcceptance(open: ModelGap, { accepting }: Coverers): ModelGap {
  const [where] = configsFor(open, accepting) ?? [];
  if (open.isAccepted || where === undefined) return open;
  const { of, name, text } = open;
  const acceptance: Acceptance = { syntax: 'config', where, accepted: { [of]: [name] } };
  return { ...open, ...gap(of, name, text, acceptance) };
}
