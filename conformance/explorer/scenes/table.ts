/** Draws a protocol's state from a table. Only the tables are specific to a protocol. */
import type { MessageScene, Scene, ServerScene, Value } from '../api/types.ts';

/** Reads a variable of the specification in a state, or one of its constants. */
export type Get<N extends string> = (name: N) => Value;

/** The sender and receivers of a message. Each receiver gets an arrow. */
export interface Sent {
  readonly from: string;
  readonly to: readonly string[];
}

/**
 * How to draw one specification. `V` are the names of its variables, and `C` the names of the
 * constants that the table reads.
 */
export interface SceneTable<V extends string, C extends string = never> {
  servers(s: Get<V>, c: Get<C>): readonly ServerScene[];
  /** The variable that holds the messages in flight, and how each is addressed. */
  readonly network?: { readonly variable: V; sent(message: Value, c: Get<C>): Sent };
  /** The decided entries and the name of a position in a log, if the specification has them. */
  overview?(
    s: Get<V>,
    c: Get<C>,
  ): Pick<Scene, 'axis' | 'decided' | 'pulls' | 'quorum' | 'remark' | 'voters'>;
  /** Default: `term`. */
  readonly era?: Scene['era'];
  /** The actions that react to a message but leave it for another action to handle. */
  readonly keep?: readonly string[];
}

/** A `SceneTable` without its type parameters. */
export interface Picture {
  readonly network: string | undefined;
  readonly keep: readonly string[];
  draw(variable: Get<string>, constant: Get<string>): Scene;
}

export function picture<V extends string, C extends string>(table: SceneTable<V, C>): Picture {
  const { keep = [], network, era = 'term' } = table;
  return {
    keep,
    network: network?.variable,
    draw: (s, c) => ({
      era,
      servers: table.servers(s, c),
      messages: messagesOf(table, s, c),
      ...table.overview?.(s, c),
    }),
  };
}

/** The value of a variable or constant that a picture reads but the specification lacks. */
export const NOTHING: Value = { kind: 'set', items: [] };

/** The text of a value; strings without their quotes. */
export function plainText(value: Value | undefined): string {
  if (value === undefined) return '';
  switch (value.kind) {
    case 'atom':
      return value.text.replace(/^"(.*)"$/, '$1');
    case 'set':
      return `{${value.items.map(plainText).join(', ')}}`;
    case 'sequence':
      return `⟨${value.items.map(plainText).join(', ')}⟩`;
    case 'record':
      return value.fields.map(([name, field]) => `${name} ${plainText(field)}`).join(', ');
    case 'function':
      return value.entries
        .map(([key, entry]) => `${plainText(key)}: ${plainText(entry)}`)
        .join(', ');
  }
}

export function numberOf(value: Value | undefined): number {
  return Number(plainText(value));
}

/** The members of a set or a sequence. */
export function itemsOf(value: Value | undefined): readonly Value[] {
  return value?.kind === 'set' || value?.kind === 'sequence' ? value.items : [];
}

/** The keys of a function or record, as strings. */
export function keysOf(value: Value): readonly string[] {
  if (value.kind === 'record') return value.fields.map(([name]) => name);
  if (value.kind === 'function') return value.entries.map(([key]) => plainText(key));
  return value.kind === 'sequence' ? value.items.map((_, i) => String(i + 1)) : [];
}

/** Looks up a key in a function, a field in a record, or an index in a sequence. */
export function at(value: Value | undefined, key: string): Value | undefined {
  if (value?.kind === 'function') return value.entries.find(([k]) => plainText(k) === key)?.[1];
  if (value?.kind === 'record') return value.fields.find(([name]) => name === key)?.[1];
  return value?.kind === 'sequence' ? value.items[Number(key) - 1] : undefined;
}

/** The text of a value, or undefined if it is absent or equals `none`. */
export function unless(none: string, value: Value | undefined): string | undefined {
  const text = plainText(value);
  return text === none || text === '' ? undefined : text;
}

/** Keeps the name and text pairs whose text is not empty, `{}` or an empty sequence. */
export function told(
  ...all: readonly (readonly [name: string, text: string | undefined])[]
): readonly (readonly [string, string])[] {
  return all.flatMap(([name, text]) =>
    text === undefined || text === '' || text === '{}' || text === '⟨⟩'
      ? []
      : [[name, text] as const],
  );
}

/** The name of an arrow: a message with one of its receivers. */
function arrowId(message: Value, to: string): string {
  return `${plainText(message)} > ${to}`;
}

/** The arrows of a message. */
export function arrowsOf(message: Value, scene: Scene | undefined): readonly MessageScene[] {
  return scene?.messages.filter(({ id, to }) => id === arrowId(message, to)) ?? [];
}

function messagesOf<V extends string, C extends string>(
  { network }: SceneTable<V, C>,
  s: Get<V>,
  c: Get<C>,
): readonly MessageScene[] {
  if (network === undefined) return [];
  return itemsOf(s(network.variable)).flatMap((message) => {
    const { from, to } = network.sent(message, c);
    const fields = (message.kind === 'record' ? message.fields : [])
      .filter(([name]) => name !== 'type' && name !== 'to' && name !== 'from')
      .map(([name, field]) => [name, plainText(field)] as const);
    return to.map(
      (receiver): MessageScene => ({
        id: arrowId(message, receiver),
        type: plainText(at(message, 'type')),
        from,
        to: receiver,
        fields,
      }),
    );
  });
}

export function namesOf(set: Value | undefined): readonly string[] {
  return itemsOf(set).map(plainText).sort();
}

/** Describes a set of quorums by the size of its smallest one. */
export function quorumText(quorums: Value, all: number, noun: string): string | undefined {
  const sizes = itemsOf(quorums).map((quorum) => itemsOf(quorum).length);
  return sizes.length === 0
    ? undefined
    : `The smallest quorum is ${Math.min(...sizes)} of ${all} ${noun}.`;
}
