/** Words a violation of a built-in property that has no explanation of its own. */
import { listOf } from '../../support/index.ts';
import type { Failure, Note } from '../api/types.ts';
import { arrowsOf, plainText } from '../scenes/table.ts';
import { withRestart } from './events.ts';
import { type Moment, read, serverIn } from './moment.ts';
import { actorOf, effectsOf, sentIn } from './step.ts';

/** The variables that the picture already shows. */
const DRAWN = /^(log|votes|state|phase|currentTerm|maxBal|bal|votedFor)$/;
/** The longest value in a note. */
const MAX_VALUE = 40;
/** The longest rule in a headline. */
const MAX_RULE = 140;

/** Notes the servers' values that a false property reads. */
function valueNotes(now: Moment, reads: NonNullable<Failure['reads']>): readonly Note[] {
  return reads.flatMap(({ variable, keys }): readonly Note[] => {
    const [server = '', ...rest] = keys.map(plainText);
    const was = plainText(read(now.before(), variable, server, ...rest));
    const is = plainText(read(now, variable, server, ...rest));
    if (
      serverIn(now, server) === undefined ||
      DRAWN.test(variable) ||
      is === '' ||
      is.length > MAX_VALUE
    )
      return [];
    const name = `${variable}${rest.map((key) => `[${key}]`).join('')}`;
    if (was !== '' && was !== is)
      return [{ server, text: `changed its ${name} from ${was} to ${is}` }];
    // Most properties of the log read where the snapshot ends.
    return variable === 'snapshot' ? [] : [{ server, text: `has ${name} = ${is}` }];
  });
}

/** @param actor the server whose step caused the violation, if that was the last step */
function headlineOf(
  { property, sentence }: Failure,
  rule: string | undefined,
  actor: string | undefined,
): Pick<Failure, 'sentence' | 'detail'> {
  // The comment of a refinement describes the mapping, and not a rule.
  if (property.startsWith('Refines') && actor !== undefined)
    return {
      sentence: `${actor} took a step that the abstract version of the protocol does not allow`,
    };
  if (rule === undefined || /^Refines|TypeOK$/.test(property)) return { sentence };
  // If the rule has several sentences, its first one may still hold.
  if (rule.length > MAX_RULE || rule.includes('. '))
    return { sentence, detail: `The rule: ${rule}.` };
  const clause = rule.replace(/^[A-Z](?=[a-z]*[ ,])/, (letter) => letter.toLowerCase());
  const subject = actor === undefined ? 'This state' : `A step of ${actor}`;
  return { sentence: `${subject} breaks the rule that ${clause}`, detail: `${sentence}.` };
}

/**
 * Adds to the general explanation of a violated property its rule in words, the last step, and the
 * values and messages that it reads.
 * @param isNew whether the last step caused the violation
 */
export function withRule(
  general: Failure,
  rule: string | undefined,
  isNew: boolean,
  now: Moment,
): Failure {
  const { reads = [], variables } = general;
  const actor = isNew ? actorOf(now) : undefined;
  const effects = isNew ? effectsOf(now) : [];
  const deeds = effects.filter(({ verb }) => !verb.startsWith('send ')).map(({ note }) => note);
  const step =
    actor === undefined || deeds.length === 0
      ? []
      : [{ server: actor, text: `${listOf(deeds)} in this step` }];
  const notes = [
    ...new Map(
      [...step, ...valueNotes(now, reads)].map((note) => [`${note.server} ${note.text}`, note]),
    ).values(),
  ];
  return withRestart(now, {
    ...general,
    ...headlineOf(general, rule, actor),
    notes,
    servers: [...new Set([...(actor === undefined ? [] : [actor]), ...general.servers])],
    // The property may not be about commits, so only the entries that the step added or removed are
    // marked.
    entries: variables.some((name) => /^(log|votes)$/.test(name))
      ? effects.flatMap(({ entries = [] }) => entries.filter(({ wrong }) => !wrong))
      : [],
    messages: [
      ...reads.flatMap(({ keys }) => keys.flatMap((key) => arrowsOf(key, now.scene))),
      ...sentIn(now),
    ].map(({ id }) => id),
  });
}
