import { asGiven } from '../../core/assert.ts';
import { UnreadableError } from '../server/contract/application.ts';
import { OptionError } from '../server/contract/options.ts';
import { cloneJson, frozenCopy, isPlain } from '../server/values/json.ts';
import { messageOf } from '../server/world/errors.ts';
import { deepCopy } from './deep-copy.ts';
import { exactCopy } from './exact-copy.ts';
import { WriteCheck } from './ignored-writes.ts';
import type { Box, Codec, Machine } from './machine.ts';
import { restored } from './same-state.ts';

const CODECS = ['state', 'command', 'result'] as const;

/** @throws OptionError */
function checkMachine<S, C>({ apply, codec = {} }: Machine<S, C>): void {
  if (typeof apply !== 'function') throw new OptionError('apply must be a function');
  if (apply.constructor.name === 'AsyncFunction')
    throw new OptionError('apply must not be async: it gives the next state at once');
  for (const [name, part] of Object.entries<Codec<unknown> | undefined>(codec)) {
    const isWhole =
      part === undefined ||
      (typeof part.encode === 'function' && typeof part.decode === 'function');
    if (!CODECS.some((known) => known === name) || !isWhole)
      throw new OptionError(
        `codec.${name} is wrong: codec takes state, command and result, each as { encode, decode }`,
      );
  }
}

/** @throws OptionError */
function checkVersion<S, C>({ version = 1, previous, migrate }: Machine<S, C>): void {
  if (!Number.isSafeInteger(version) || version < 1)
    throw new OptionError(`version must be a whole number from 1, not ${version}`);
  if (previous === undefined && migrate === undefined) return;
  if ((previous?.version ?? 1) !== version - 1 || !previous)
    throw new OptionError(
      'previous must be the state machine whose version is one lower, because it applies the commands before the migration',
    );
  if (
    migrate !== undefined &&
    (typeof migrate !== 'function' || migrate.constructor.name === 'AsyncFunction')
  )
    throw new OptionError('migrate must be a function that returns the new state at once');
}

function sharesCodecs<S, C>(
  { codec }: Machine<S, C>,
  previous: Machine<S, C> | undefined,
): boolean {
  return previous !== undefined && CODECS.every((name) => codec?.[name] === previous.codec?.[name]);
}

/** A state machine and its earlier versions. `S` stands for the state of any version. */
export class Lineage<S, C> {
  readonly latest: number;
  readonly oldest: number;
  /** The latest version comes first. */
  readonly machines: readonly Machine<S, C>[];
  /** The versions that may have other codecs than the version before, in ascending order. */
  readonly breaks: readonly number[];
  /** Set once a state has come back changed from its codec, usually with defaults. */
  isChangedByLoading = false;
  private readonly previews: WeakMap<Box<S>, Box<S>> = new WeakMap();

  /** @throws OptionError */
  constructor(machine: Machine<S, C>) {
    // An instance of a class may have a field `version` or `previous` for its own purposes.
    const isVersioned =
      isPlain(machine) ||
      typeof machine.migrate === 'function' ||
      typeof machine.previous?.apply === 'function';
    const machines = [machine];
    for (const one of machines) {
      checkMachine(one);
      if (!isVersioned) break;
      checkVersion(one);
      if (one.previous !== undefined) machines.push(asGiven(one.previous));
    }
    this.machines = machines;
    this.latest = isVersioned ? (machine.version ?? 1) : 1;
    this.oldest = this.latest + 1 - machines.length;
    const changed = machines.flatMap((one, n) =>
      sharesCodecs(one, machines[n + 1]) ? [] : [this.latest - n],
    );
    this.breaks = changed.filter((version) => version > 1).toReversed();
  }

  /** @throws UnreadableError if the program lacks this version */
  at(version: number = 1): Machine<S, C> {
    const machine = this.machines[this.latest - version];
    if (machine !== undefined) return machine;
    const own =
      version > this.latest
        ? `has only version ${this.latest}`
        : 'does not pass it as the option previous';
    throw new UnreadableError(
      `the data needs version ${version} of the state machine, but this program ${own}`,
    );
  }

  /** Brings a state up to a version. @throws Error if a migration fails */
  migrated(box: Box<S>, target: number): Box<S> {
    const version = (box.version ?? 1) + 1;
    return version > target
      ? box
      : this.migrated({ state: this.migrate(box.state, version), version }, target);
  }

  /**
   * The state in the form of the latest version, so that a program sees one form even before the
   * cluster has migrated.
   */
  preview(box: Box<S>): S {
    if ((box.version ?? 1) === this.latest) return box.state;
    const copy = (): Box<S> => this.copied(box, true) ?? { ...box, state: deepCopy(box.state) };
    const preview = this.previews.get(box) ?? this.migrated(copy(), this.latest);
    this.previews.set(box, preview);
    return preview.state;
  }

  /**
   * Passes a state through its codec, if it has one. `migrate` may change such a state in place.
   * Returns `undefined` if the codec does not restore the state. The migration must still run,
   * because the new version may be the one that corrects the codec.
   * @param keepsLayout whether the copy is repaired. It keeps the defaults of `decode` either way.
   */
  copied(box: Box<S>, keepsLayout: boolean): Box<S> | undefined {
    const codec = this.at(box.version).codec?.state;
    if (codec === undefined) return box;
    try {
      if (!keepsLayout) return { ...box, state: restored(box.state, codec, 'state') };
      const data = codec.encode(box.state);
      const { copy } = exactCopy(box.state, codec, () => cloneJson(data), 'state', true);
      return { ...box, state: copy };
    } catch {
      return undefined;
    }
  }

  private migrate(state: S, version: number): S {
    const machine = this.at(version);
    const isFrozen = machine.codec?.state === undefined;
    try {
      const wasFrozen = this.at(version - 1).codec?.state === undefined;
      // Frozen parts must not get into a state that `apply` changes in place.
      const old = !isFrozen && wasFrozen ? cloneJson(state) : state;
      const next = machine.migrate === undefined ? old : machine.migrate(asGiven(old));
      if (machine.migrate !== undefined && isFrozen && wasFrozen)
        new WriteCheck('migrate', machine.migrate).repeat(old, (view) =>
          machine.migrate?.(asGiven(view)),
        );
      const checked = isFrozen || next === undefined ? frozenCopy(next, 'state') : { copy: next };
      if (checked.fault !== undefined) throw new TypeError(checked.fault.message);
      return asGiven(checked.copy);
    } catch (error) {
      throw new Error(`the migration to version ${version} failed: ${messageOf(error)}`, {
        cause: error,
      });
    }
  }
}
