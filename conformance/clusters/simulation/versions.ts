import { asGiven } from '../../../src/core/assert.ts';
import { read } from '../../../src/core/index.ts';
import { type Codec, decoded, type Machine } from '../../../src/node/library/machine.ts';
import { ensure } from './checks/findings.ts';

/**
 * Derives several versions from one state machine. All of them compute the same, but the later ones
 * label their states, commands and results, so data that reaches the wrong version shows.
 */

export const LAST_VERSION = 5;
/** This version changes only the state, and keeps the codecs of commands and results. */
const STATE_ONLY = 3;

/**
 * A command with the number of its call. The user's `apply` and codec see neither the ticket nor
 * the padding.
 */
export interface Ticketed {
  readonly ticket: number;
  readonly command: unknown;
  readonly padding?: string;
}

const labelOf = (x: unknown): unknown => read.peek(x, 'ofVersion') ?? 1;
const labelled = (data: unknown, version: number): unknown =>
  version === 1 ? data : { ofVersion: version, data };

export function unlabelled(x: unknown): unknown {
  return labelOf(x) === 1 ? x : read.peek(x, 'data');
}

/** @throws Violation */
function opened(x: unknown, version: number, what: string): unknown {
  ensure(
    labelOf(x) === version,
    'VersionsMatch',
    () => `version ${version} of the machine gets a ${what} of version ${labelOf(x)}`,
  );
  return unlabelled(x);
}

function codecsOf(
  { command, result }: Machine<unknown, unknown>['codec'] = {},
  version: number,
): Machine<unknown, Ticketed>['codec'] {
  const labelling = (own: Codec<unknown> | undefined, what: string): Codec<unknown> => ({
    encode: (x) => labelled(own === undefined ? x : own.encode(x), version),
    decode: (x) => decoded(opened(x, version, what), own),
  });
  const { encode, decode } = labelling(command, 'command');
  const ticketed: Codec<Ticketed> = {
    encode: (x) => ({ ...x, command: encode(x.command) }),
    decode: (x: Ticketed) => ({ ...x, command: decode(x.command) }),
  };
  return {
    ...((version > 1 || command) && { command: ticketed }),
    ...((version > 1 || result) && { result: labelling(result, 'result') }),
  };
}

/** The user's own earlier versions are left out, because a new cluster does not need them. */
export function inVersion(
  machine: Machine<unknown, unknown>,
  version: number,
): Machine<unknown, Ticketed> {
  const previous = version > 1 ? inVersion(machine, version - 1) : undefined;
  const own = machine.codec?.state;
  const state: Codec<unknown> | undefined = own && {
    encode: (x) => labelled(own.encode(opened(x, version, 'state')), version),
    decode: (x) => labelled(own.decode(opened(x, version, 'state')), version),
    contents: own.contents,
  };
  return {
    initial: labelled(machine.initial, version),
    digests: machine.digests !== false,
    apply: (before, { command }, context) => {
      const next = machine.apply(
        opened(before, version, 'state'),
        opened(command, 1, 'command'),
        context,
      );
      return version === 1 ? next : { ...next, state: labelled(next.state, version) };
    },
    codec: {
      ...(version === STATE_ONLY ? previous?.codec : codecsOf(machine.codec, version)),
      ...(state && { state }),
    },
    ...(previous && {
      version,
      previous: asGiven(previous),
      migrate: (old) => labelled(opened(old, version - 1, 'state'), version),
    }),
  };
}
