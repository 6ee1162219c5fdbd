/** Words a violation of a built-in property that has no explanation of its own. */
import { listOf } from '../../support/index.ts';
import type { Failure, Value } from '../api/types.ts';
import { arrowsOf, at, itemsOf, keysOf, numberOf, textOf } from '../scenes/table.ts';
import { type Moment, type Note, serverIn } from './moment.ts';
import { read } from './state.ts';
import { actorOf, effectsOf, sentIn, wordsOf } from './step.ts';

/** The variables that a server's row already shows. */
const DRAWN = /^(log|votes|state|phase|currentTerm|maxBal|bal|votedFor)$/;
/** The longest note with a value, and the longest rule in a headline. */
const [MAX_NOTE, MAX_RULE] = [120, 140];

const TYPE_RULE = 'This is a sanity check, like a type error: every variable must stay within the values that the model declares for it.';

/** Names of variables that are not plain words. */
const NOUNS: Readonly<Record<string, string>> = {
  bal: 'ballot',
  maxBal: 'ballot',
  commit: 'commit index',
  current: 'list of caught-up replicas',
  config: 'member list',
  leaderCommit: 'commit index',
  promise: 'waiting time',
  lastPosition: 'record of the last entry',
  base: 'snapshot index',
  reading: 'pending reads',
  retained: 'retained entries',
  state: 'role',
};

function nounOf(variable: string): string {
  return NOUNS[variable] ?? wordsOf(variable);
}

/** Such as `next index for s2`. */
function nameOfPart(now: Moment, variable: string, keys: readonly string[]): string {
  return [nounOf(variable), ...keys.map((key) => (serverIn(now, key) === undefined ? nounOf(key) : `for ${key}`))].join(' ');
}

/** Puts the numbers and names that a false property reads into the rows of their servers. */
function valueNotes(now: Moment, reads: NonNullable<Failure['reads']>): readonly Note[] {
  return reads.flatMap(({ variable, keys }): readonly Note[] => {
    const [server = '', ...rest] = keys.map(textOf);
    const [was, is] = [now.before(), now].map((moment) => read(moment, variable, server, ...rest));
    if (serverIn(now, server) === undefined || DRAWN.test(variable) || is?.kind !== 'atom') return [];
    // The row shows where the snapshot ends, which most properties of the log read.
    if (variable === 'snapshot' && textOf(was) === textOf(is)) return [];
    const name = nameOfPart(now, variable, rest);
    const change = was === undefined || textOf(was) === textOf(is) ? 'is' : `went from ${textOf(was)} to`;
    return [{ server, text: `its ${name} ${change} ${textOf(is)}` }];
  });
}

/** Follows a change into functions and records, as long as only one of their parts has changed. */
function changedPart(
  was: Value | undefined,
  is: Value,
  keys: readonly string[] = [],
): { readonly keys: readonly string[]; readonly is: Value } {
  const changed = is.kind === 'sequence' ? [] : keysOf(is).filter((key) => textOf(at(was, key)) !== textOf(at(is, key)));
  const [key = ''] = changed;
  const part = changed.length === 1 ? at(is, key) : undefined;
  return part === undefined ? { keys, is } : changedPart(at(was, key), part, [...keys, key]);
}

/** Names the variable in which the last step broke a type invariant. */
function invalidValue({ variables }: Failure, actor: string, now: Moment): Pick<Failure, 'sentence' | 'notes'> | undefined {
  const changed = variables.filter((name) => textOf(read(now, name)) !== textOf(read(now.before(), name)));
  const [variable] = changed;
  if (variable === undefined || changed.length > 1) return undefined;
  if (variable === 'msgs') {
    const [name, value] =
      sentIn(now)
        .flatMap(({ fields }) => fields)
        .find(([, text]) => /^-\d+$/.test(text)) ?? [];
    const sentence = `${actor} sent a message with invalid contents`;
    return name === undefined
      ? { sentence }
      : { sentence, notes: [{ server: actor, text: `sent a message whose ${nounOf(name)} is ${value}` }] };
  }
  const [before, after] = [now.before(), now].map((moment) => read(moment, variable, actor));
  if (after === undefined || textOf(before) === textOf(after)) return undefined;
  const { keys, is } = changedPart(before, after);
  const name = nameOfPart(now, variable, keys);
  if (variable === 'current' && itemsOf(is).some((item) => arrowsOf(item, now.scene).length > 0))
    return {
      sentence: `${actor} put a whole message into its ${name}`,
      notes: [{ server: actor, text: 'stored this message where only the names of servers belong' }],
    };
  if (!/^-?\d+$/.test(textOf(is))) {
    const text = `its ${name} became ${textOf(is)}`;
    return {
      sentence: `${actor} stored an invalid value in its ${name}`,
      ...(text.length > MAX_NOTE ? {} : { notes: [{ server: actor, text }] }),
    };
  }
  const [was, value] = [numberOf(keys.reduce<Value | undefined>(at, before)), numberOf(is)];
  // The value before was allowed, so after a step of 1 it is the limit.
  const limit = `${value < was ? 'below the minimum' : 'above the maximum'}${Math.abs(value - was) === 1 ? ` of ${was}` : ''}`;
  return {
    sentence: `${actor} set its ${name} to ${value}, ${limit}`,
    notes: [{ server: actor, text: `its ${name} went from ${was} to ${value}` }],
  };
}

/** @param actor the server whose step caused the violation, if that was the last step */
function headlineOf(
  general: Failure,
  rule: string | undefined,
  actor: string | undefined,
  now: Moment,
): Pick<Failure, 'sentence' | 'notes' | 'detail'> | undefined {
  if (general.property.endsWith('TypeOK'))
    return {
      sentence: 'The state contains an invalid value',
      ...(actor !== undefined && invalidValue(general, actor, now)),
      detail: TYPE_RULE,
    };
  // The comment of a refinement describes the mapping, and not a rule.
  if (general.property.startsWith('Refines') && actor !== undefined)
    return { sentence: `${actor} took a step that the abstract version of the protocol does not allow` };
  if (rule === undefined || rule.length > MAX_RULE) return undefined;
  const clause = rule.replace(/^[A-Z](?=[a-z]*[ ,])/, (letter) => letter.toLowerCase());
  return { sentence: `${actor ?? 'This state'} ${actor === undefined ? 'breaks' : 'broke'} the rule that ${clause}` };
}

/**
 * Adds to the general explanation of a violated property its rule in words, the last step, and the values and messages that it reads.
 * @param isNew whether the last step caused the violation
 */
export function withRule(general: Failure, rule: string | undefined, isNew: boolean, now: Moment): Failure {
  const { reads = [], variables } = general;
  const actor = isNew ? actorOf(now) : undefined;
  const effects = isNew ? effectsOf(now) : [];
  const deeds = effects.filter(({ verb }) => !verb.startsWith('send ')).map(({ note }) => note);
  const step = actor === undefined || deeds.length === 0 ? [] : [{ server: actor, text: `${listOf(deeds)} in this step` }];
  const notes = [...new Map([...step, ...valueNotes(now, reads)].map((note) => [`${note.server} ${note.text}`, note])).values()];
  const headline = headlineOf(general, rule, actor, now);
  const { detail: _, ...brief } = general;
  return {
    // With a headline in words, the formula is left to the excerpt.
    ...(headline === undefined ? general : brief),
    notes,
    ...(headline === undefined ? rule !== undefined && { detail: `The rule: ${rule}.` } : headline),
    servers: [...new Set([...(actor === undefined ? [] : [actor]), ...general.servers])],
    // The property may not be about commits, so only the entries that the step added or removed are marked.
    entries: variables.some((name) => /^(log|votes)$/.test(name))
      ? effects.flatMap(({ entries = [] }) => entries.filter(({ wrong }) => !wrong))
      : [],
    messages: [...reads.flatMap(({ keys }) => keys.flatMap((key) => arrowsOf(key, now.scene))), ...sentIn(now)].map(({ id }) => id),
  };
}
