/**
 * Records a real server's snapshots as steps of spec/storage/ServerSnapshots.tla. It only observes,
 * partly through private members.
 */
import { expect } from 'vitest';
import type { Group } from '../../../../../src/node/server/requests/group.ts';
import {
  type Chunk,
  decodeManifest,
  endOf,
  type Files,
  type Manifest,
} from '../../../../../src/node/server/snapshots/manifest.ts';
import type { ChunkWriter } from '../../../../../src/node/server/snapshots/writer.ts';
import type { Change } from '../../../../../src/node/server/world/world.ts';
import type { Add, Counters } from '../../cluster.ts';
import type { Line } from './validate.ts';

export type CounterGroup = Group<Counters, Add, number>;

/** A chunk of the specification. */
interface Span {
  readonly kind: string;
  readonly from: number;
  readonly to: number;
}

/**
 * A base has one file for its head and one for its only piece. The specification treats both as one
 * chunk.
 */
const FILES_PER_BASE = 2;

/**
 * What the servers of one cluster have applied and written. Chunks are identified by their
 * contents, not by what manifests claim.
 */
export class Contents {
  readonly positions: Map<string, number> = new Map();
  readonly states: Map<number, Counters> = new Map();
  private readonly manifests: Map<Manifest | undefined, object> = new Map();
  private readonly spans: Map<string, Span> = new Map();

  add(name: string, bytes: Uint8Array): void {
    const lines = Buffer.from(bytes).toString().split('\n');
    const { count } = JSON.parse(lines[0] ?? '');
    this.spans.set(
      name,
      count === undefined ? this.spanOf('batch', lines) : { kind: 'base', from: 0, to: count },
    );
  }

  chunk(name: string): Span {
    return this.spans.get(name) ?? expect.fail(`no server has written ${name}`);
  }

  files(files: Files | undefined): { readonly base: number; readonly batches: readonly Span[] } {
    if (files === undefined) return { base: 0, batches: [] };
    const { count, chunks } = files.base;
    const isWhole =
      chunks.filter(({ name }) => this.chunk(name).to === count).length === FILES_PER_BASE;
    return {
      base: isWhole ? count : -1,
      batches: files.commands.map(({ name }) => this.chunk(name)),
    };
  }

  manifest(manifest: Manifest | undefined): object {
    const known = this.manifests.get(manifest) ?? this.describe(manifest);
    this.manifests.set(manifest, known);
    return known;
  }

  private describe(manifest: Manifest | undefined): object {
    const { base, batches } = this.files(manifest);
    const inline = manifest?.tail.map(({ value }) => this.spanOf('inline', [value])) ?? [];
    return {
      n: manifest === undefined ? 0 : (endOf(manifest) ?? -1),
      base,
      batches: [...batches, ...inline],
    };
  }

  /** Each value contains one command. */
  private spanOf(kind: string, values: readonly string[]): Span {
    const from = this.positions.get(values[0] ?? '') ?? -1;
    if (values.some((value, n) => this.positions.get(value) !== from + n))
      expect.fail('a chunk has commands out of order');
    return { kind, from, to: from + values.length };
  }
}

/** Calls `see` before or after each call of a method. */
export function observe<A extends unknown[]>(
  when: 'before' | 'after',
  target: object,
  method: string,
  see: (...args: A) => void,
): void {
  const original = Reflect.get(target, method).bind(target);
  Reflect.set(target, method, (...args: A) => {
    if (when === 'before') see(...args);
    const result = original(...args);
    if (when === 'after') see(...args);
    return result;
  });
}

/** The log of one server, across its restarts. */
export class SnapshotLog {
  readonly lines: Line[] = [];
  private readonly contents: Contents;
  private readonly shown: Map<string, unknown> = new Map();
  private read: () => object = () => ({});
  private durable: Manifest | undefined;
  private delivered: Manifest | undefined;

  constructor(contents: Contents) {
    this.contents = contents;
  }

  /** Follows a server that has just started. */
  attach({ snapshots, machine }: CounterGroup): void {
    const { contents } = this;
    const { builder, transfer } = snapshots['disk'] ?? expect.fail('the server uses no chunks');
    const incoming = (): object => contents.manifest(transfer['incoming']?.offer.manifest);
    const held = (): object => contents.manifest(snapshots['held'].manifest);
    this.delivered = undefined;
    this.read = () => ({
      durable: contents.manifest(this.durable),
      held: held(),
      commands: machine.commands(),
      files: {
        base: contents.files(builder.files()).base,
        batches: builder['commands'].map(({ name }: Chunk) => contents.chunk(name)),
      },
      rebuild: builder['rebuild']?.count ?? 0,
      loading: contents.manifest(snapshots['loading']?.manifest),
      incoming: incoming(),
      delivered: contents.manifest(this.delivered),
    });
    this.log(this.lines.length === 0 ? 'Restart' : 'Crash');

    const compareState = (): void => {
      if (!contents.states.has(machine.commands()))
        contents.states.set(machine.commands(), machine.value());
      expect(machine.value()).toEqual(contents.states.get(machine.commands()));
    };
    observe('after', snapshots, 'applied', (value: string, from: number) => {
      contents.positions.set(value, from);
      compareState();
      this.log('Apply');
    });
    observe('after', builder, 'startRebuild', () =>
      this.log(builder.files() === undefined ? 'StartOver' : 'StartRebuild'),
    );
    observe('after', builder, 'finishRebuild', () => this.log('UseBase'));
    observe('after', builder, 'finishFlush', (flush: ChunkWriter) =>
      this.log('AddBatches', {
        batches: flush.written().map(({ chunk }) => contents.chunk(chunk.name)),
      }),
    );
    observe('after', snapshots, 'shorten', () => this.log('TakeWith', { manifest: held() }));
    for (const method of ['replan', 'tick'])
      observe('after', transfer, method, () => this.log('TurnTo', { manifest: incoming() }));
    observe('before', transfer, 'offered', (offer: object) =>
      observe('after', offer, 'deliver', (manifest: Manifest) => {
        this.delivered = manifest;
        this.log('Enqueue');
      }),
    );
    observe('after', snapshots, 'look', () => {
      this.delivered = undefined;
      this.log('HandleWaiting');
    });
    observe('after', snapshots, 'load', () => this.log('StartLoad'));
    observe('after', builder, 'adopt', compareState);
    observe('before', snapshots, 'install', () => this.log('EndLoad'));
  }

  written(changes: readonly Change[]): void {
    for (const { key, value } of changes)
      if (key.part === 'machine' && value !== undefined) this.durable = decodeManifest([value]);
    this.log('Persist');
  }

  /** @param onDisk the names of all files, including this one */
  fileChanged(action: 'Store' | 'Delete', name: string, onDisk: readonly string[]): void {
    const chunk = this.contents.chunk(name);
    const parts = onDisk
      .map((other) => this.contents.chunk(other))
      .filter(({ kind, to }) => kind === 'base' && to === chunk.to);
    if (chunk.kind !== 'base' || parts.length === FILES_PER_BASE)
      this.lines.push({ action, chunk, seen: this.changes() });
  }

  /** Logs a step if it has changed a variable. */
  private log(action: string, parameters: object = {}): void {
    const seen = this.changes();
    if (Object.keys(seen).length > 0) this.lines.push({ action, ...parameters, seen });
  }

  private changes(): object {
    const isSame = (a: unknown, b: unknown): boolean =>
      a === b || JSON.stringify(a) === JSON.stringify(b);
    const now = Object.entries(this.read());
    const changed = now.filter(([name, value]) => !isSame(this.shown.get(name), value));
    for (const [name, value] of now) this.shown.set(name, value);
    return Object.fromEntries(changed);
  }
}
