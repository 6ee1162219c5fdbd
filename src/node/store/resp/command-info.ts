import { categoriesOf } from '../access/categories.ts';
import type { KeyPlaces, Reply } from '../kv/commands/call.ts';
import { placesOf } from './access.ts';
import type { KeyCommand, ServerCommand } from './plan.ts';

/**
 * Describes commands in the ten fields of `COMMAND`
 * (https://redis.io/docs/latest/commands/command).
 */

/** The arity of a command and of each of its subcommands. */
export type Shape = Pick<KeyCommand, 'arity' | 'parts'>;

export function shapeOf([least, most, , parts]: ServerCommand): Shape {
  const arityOf = (from: number, to: number, names: number): number =>
    from === to ? from + names : -from - names;
  return {
    arity: arityOf(least, most, 1),
    parts: parts && new Map([...parts].map(([name, [from, to]]) => [name, arityOf(from, to, 2)])),
  };
}

const words = (all: readonly string[]): Reply => ({ set: all.map((ok) => ({ ok })) });

/** The flags that follow from a category, in the order of Redis. */
const FLAGS = [
  ['@write', 'write'],
  ['@read', 'readonly'],
  ['@admin', 'admin'],
  ['@blocking', 'blocking'],
  ['@fast', 'fast'],
] as const;

const step = (type: string, spec: readonly Reply[]): Reply => ({
  map: ['type', type, 'spec', { map: spec }],
});
const index = (at: number): Reply => step('index', ['index', at]);
const range = (last: number, distance: number, limit = 0): Reply =>
  step('range', ['lastkey', last, 'keystep', distance, 'limit', limit]);

/** For each run of keys, describes where the search begins and how the keys are found. */
function searchesOf(
  name: string,
  places: KeyPlaces,
): readonly (readonly [begin: Reply, find: Reply])[] {
  // The group or the consumer of XREADGROUP may be called STREAMS.
  if ('after' in places)
    return [
      [
        step('keyword', ['keyword', places.after, 'startfrom', name === 'xreadgroup' ? 4 : 1]),
        range(-1, 1, 2),
      ],
    ];
  if ('count' in places) {
    const counted = [
      index(places.count),
      step('keynum', ['keynumidx', 0, 'firstkey', 1, 'keystep', 1]),
    ] as const;
    return places.first === undefined ? [counted] : [[index(places.first), range(0, 1)], counted];
  }
  const [first, last, distance] = places;
  return [[index(first), range(last < 0 ? last : last - first, distance)]];
}

/** Returns the first key, the last key and the step, as far as they are fixed. */
function fixedOf(places: KeyPlaces | undefined): readonly number[] {
  if (places === undefined || 'after' in places) return [0, 0, 0];
  if (!('count' in places)) return places;
  return places.first === undefined ? [0, 0, 0] : [places.first, places.first, 1];
}

function fieldsOf(
  name: string,
  arity: number,
  places: KeyPlaces | undefined,
  subcommands: readonly Reply[],
): Reply {
  const categories = categoriesOf(name) ?? [];
  const flags = name.endsWith('_ro')
    ? ['readonly']
    : FLAGS.flatMap(([category, flag]) => (categories.includes(category) ? [flag] : []));
  const isMovable = places !== undefined && ('count' in places || 'after' in places);
  // Redis has flags for each key. Here all keys get the strongest access that the command needs.
  const use = words(
    flags.includes('readonly') || name === 'watch' ? ['RO', 'access'] : ['RW', 'access', 'update'],
  );
  const specs = (places === undefined ? [] : searchesOf(name, places)).map(
    ([begin, find]): Reply => ({ map: ['flags', use, 'begin_search', begin, 'find_keys', find] }),
  );
  // Tips tell a proxy how to spread a command over shards. Any server runs every command, so there
  // are none.
  const tips = words([]);
  return [
    name,
    arity,
    words(isMovable ? [...flags, 'movablekeys'] : flags),
    ...fixedOf(places),
    words(categories),
    tips,
    { set: specs },
    subcommands.length === 0 ? { set: [] } : subcommands,
  ];
}

/**
 * Returns `null` for an unknown command.
 * @param name in lower case, with a subcommand written as `client|id`
 */
export function description(name: string, all: ReadonlyMap<string, Shape>): Reply {
  const [command = '', ...rest] = name.split('|');
  const { arity, parts } = all.get(command) ?? {};
  const own = rest.length === 0 ? arity : parts?.get(rest.join('|'));
  if (own === undefined) return null;
  if (rest.length > 0 || parts === undefined) return fieldsOf(name, own, placesOf(command), []);
  return fieldsOf(
    name,
    own,
    undefined,
    [...parts.keys()].map((part) => description(`${name}|${part}`, all)),
  );
}
