import { assert } from '../../core/index.ts';
import type { Digester, Hashes } from '../server/checksums/digester.ts';
import { type EmbeddedApplication, loadAll } from '../server/contract/application.ts';
import { cloneJson } from '../server/values/json.ts';
import { runAll, type Steps } from '../server/world/steps.ts';
import { type Batch, batchOf, decodeInitial, encodeInitial, headerOf, readBatch } from './batch.ts';
import { checksumOf, mix } from './checksum.ts';
import { checksumWith, digestOf, hashesOf } from './codec-checksum.ts';
import { InvalidValueError } from './errors.ts';
import { WriteCheck } from './ignored-writes.ts';
import { Lineage } from './lineage.ts';
import {
  type Box,
  type Codec,
  executeBatch,
  type Machine,
  type Outcome,
  tooLong,
} from './machine.ts';
import { initialText, loaded, loaderOf, saved } from './saving.ts';

/** Adapts a user's state machine to the server's `Application` interface. */

const MAX_INITIAL = 2 ** 24;

type App<S> = Required<
  Omit<EmbeddedApplication<Box<S>, Batch, readonly Outcome[]>, 'isEarly' | 'size' | 'initialTime'>
>;

/** Logs a warning. */
export type Warn = (event: string, reason: string) => void;

/** A user's machine, ready to run. */
export interface Prepared<S, C> {
  readonly app: App<S>;
  readonly lineage: Lineage<S, C>;
  /** Adds this server's initial state to a batch that has none. */
  readonly withInitial: (batch: Batch) => Batch;
}

/** @throws InvalidValueError */
function initialOf<S, C>({ initial, codec }: Machine<S, C>, version: number): string {
  const json = initialText(initial, codec?.state);
  const fault = tooLong('initial', json.length, MAX_INITIAL);
  if (fault !== undefined) throw new InvalidValueError(fault);
  return encodeInitial(version, json);
}

function begun<S, C>(initial: string | null | undefined, lineage: Lineage<S, C>): Box<S> {
  const { version, json } = decodeInitial(initial ?? '');
  const box = loaded(json, lineage.at(version).codec?.state);
  assert(box !== undefined, 'the first command in the log has no initial state');
  return { ...box, version };
}

/** Begins or migrates the state, if a batch's header asks for that. */
function advanced<S, C>(before: Box<S>, batch: Batch, lineage: Lineage<S, C>): Box<S> {
  const { version, initial, floor = before.floor } = headerOf(batch);
  const old = before.isLocal ? begun(initial, lineage) : before;
  // The next codec may not add the same defaults, so all servers add them now.
  const box = lineage.migrated(
    (floor ?? 1) > (old.version ?? 1) ? (lineage.copied(old) ?? old) : old,
    version,
  );
  if (box === before) return box;
  // See `Sender.open` for the empty batch whose initial state is newer than its header.
  return { ...box, floor: batch.length === 1 && box.version !== version ? box.version : floor };
}

function executorOf<S, C>(lineage: Lineage<S, C>, warn: Warn): App<S>['executeInSteps'] {
  const checks = lineage.machines.map(({ apply, codec }) =>
    codec?.state === undefined ? new WriteCheck('apply', apply) : undefined,
  );
  let hasWarned = false;
  return function* (before, batch, time) {
    if (headerOf(batch).version < (before.floor ?? 1)) return { value: before, response: [] };
    const box = advanced(before, batch, lineage);
    const machine = lineage.at(box.version);
    const check = checks[lineage.machines.indexOf(machine)];
    const executed = yield* executeBatch(machine, box, batch.slice(1), time, check);
    // A replay has no caller to tell, and a data directory of an earlier release has no checksums.
    const fault = hasWarned
      ? undefined
      : executed.response.find(({ invalid, isApplied }) => invalid && !isApplied)?.invalid;
    if (fault !== undefined)
      warn(
        'invalid-state',
        `a command was refused, because ${fault.message}. Further such commands are not logged`,
      );
    hasWarned ||= fault !== undefined;
    return executed;
  };
}

/** @param data the result as JSON data */
function* resultHashes(data: unknown, codec: Codec<unknown> | undefined): Steps<Hashes> {
  if (codec === undefined) return yield* checksumOf(data, 'plain');
  const hashes = yield* hashesOf(codec.decode(cloneJson(data)), data, codec);
  return digestOf(hashes, hashes, codec.contents !== undefined);
}

function digesterOf<S, C>(
  lineage: Lineage<S, C>,
  warn: Warn,
): Digester<Box<S>, readonly Outcome[]> {
  return {
    isOn: lineage.at(lineage.latest).digests !== false,
    *outcome(outcomes, { version }) {
      const codec = lineage.at(version).codec?.result;
      let sum = 0;
      let exact = 0;
      const lenient = { digest: 0, isNeeded: false, hasContents: codec?.contents !== undefined };
      for (const { result, rejected, invalid, isApplied } of outcomes) {
        // The wording of a refusal may change.
        const isRefused = rejected !== undefined || (invalid !== undefined && isApplied !== true);
        const hashes: Hashes =
          result === undefined ? { digest: Number(isRefused) } : yield* resultHashes(result, codec);
        sum = mix(sum, hashes.digest);
        exact = mix(exact, (hashes.exact ?? hashes).digest);
        lenient.digest = mix(lenient.digest, (hashes.lenient ?? hashes).digest) >>> 0;
        lenient.isNeeded ||= hashes.lenient?.isNeeded === true;
      }
      return { digest: sum >>> 0, ...(codec && { exact: { digest: exact >>> 0 }, lenient }) };
    },
    *state({ state, version, isLocal }, isFull, lost = () => {}) {
      if (isLocal) return { digest: 0, cost: 0 };
      const codec = lineage.at(version).codec?.state;
      if (codec === undefined) return yield* checksumOf(state, 'frozen');
      try {
        const found = yield* checksumWith(codec, state, isFull || lineage.isChangedByLoading, lost);
        lineage.isChangedByLoading ||= (found?.reloaded ?? found?.lenient?.reloaded) !== undefined;
        return found;
      } catch {
        // A snapshot reports a codec that throws. Without a checksum, the corrected codec raises no
        // alarm.
        return undefined;
      }
    },
    isChangedByLoading: () => lineage.isChangedByLoading,
    isImmutable: ({ version }) => lineage.at(version).codec?.state === undefined,
    warn: (reason) => warn('digests-differ', reason),
  };
}

/** @throws OptionError, InvalidValueError */
export function prepare<S, C>(machine: Machine<S, C>, warn: Warn = () => {}): Prepared<S, C> {
  const lineage = new Lineage(machine);
  const { latest, oldest } = lineage;
  const initials = lineage.machines.map((one, n) => initialOf(one, latest - n));
  const init: Box<S> = { ...begun(initials[0], lineage), isLocal: true };
  const executeInSteps = executorOf(lineage, warn);
  const app: App<S> = {
    machine: {
      init,
      execute: (box, batch, time = 0) => runAll(executeInSteps(box, batch, time)),
      query: () => [],
    },
    executeInSteps,
    digester: digesterOf(lineage, warn),
    formats: {
      latest,
      noun: 'state machine version',
      of: (batch) => headerOf(batch).version,
      ofValue: ({ isLocal, version = 1 }) => (isLocal ? 1 : version),
    },
    isRead: () => false,
    key: () => '',
    decode: readBatch,
    decodeResponse: (x) => (Array.isArray(x) ? x : undefined),
    save: (box) => (box.isLocal ? [] : saved(box, lineage)),
    load: (pieces) => loadAll(loaderOf(init, lineage), pieces),
    loader: () => loaderOf(init, lineage),
  };
  const withInitial = (batch: Batch): Batch => {
    const { version, initial, floor } = headerOf(batch);
    return batchOf(
      { version, floor, initial: initial ?? initials[latest - Math.max(version, oldest)] ?? null },
      batch.slice(1),
    );
  };
  return { app, lineage, withInitial };
}
