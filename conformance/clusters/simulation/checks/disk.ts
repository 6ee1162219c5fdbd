import { read } from '../../../../src/core/index.ts';
import type { DiskContents } from '../../../../src/node/server/simulation/machines.ts';
import { chunksOf, decodeManifest } from '../../../../src/node/server/snapshots/manifest.ts';
import { anyDifference } from '../../../../src/node/server/values/json.ts';
import type { Stored } from '../../../../src/replica/contract/runnable.ts';
import type { Key } from '../../../../src/replica/records.ts';

export function isEqual(a: unknown, b: unknown): boolean {
  return anyDifference(a, b, '') === undefined;
}

/** Whether two JSON texts are equal apart from the order of fields. */
export function isSameData(a: string | undefined, b: string | undefined): boolean {
  return a === b || (a !== undefined && b !== undefined && isEqual(JSON.parse(a), JSON.parse(b)));
}

/**
 * Compares a replica's memory with the records that its log has acknowledged. It shares no code
 * with the server's own reading and writing.
 */
export class ReplicaDisk {
  private readonly contents: DiskContents;
  private readonly group: number;
  /** The last state that was found to be on the disk. Only later changes are compared. */
  private known: Stored | undefined;
  private meta: { readonly text: string | undefined; readonly fields: unknown } | undefined;
  private files:
    | { readonly text: string | undefined; readonly names: readonly string[] }
    | undefined;

  constructor(contents: DiskContents, group: number) {
    [this.contents, this.group] = [contents, group];
  }

  get isEmpty(): boolean {
    return this.record('meta', 0) === undefined;
  }

  variable(name: string): unknown {
    const text = this.record('meta', 0);
    if (this.meta === undefined || this.meta.text !== text)
      this.meta = { text, fields: JSON.parse(text ?? '{}') };
    return read.peek(this.meta.fields, name);
  }

  /** Names the first of these variables whose value is not on the disk. */
  missingVariable(state: unknown, names: readonly string[]): string | undefined {
    return names.find((name) => {
      const own = read.peek(state, name);
      const stored = this.variable(name);
      return own !== stored && !isSameData(JSON.stringify(own), JSON.stringify(stored));
    });
  }

  /** Names the first part of the log or the snapshot that differs on the disk. */
  difference(stored: Stored): string | undefined {
    const { first, log } = stored;
    const known = this.known?.first === first ? this.known : undefined;
    if (known?.log === log) return undefined;
    if (known === undefined && !this.hasSnapshot(stored)) return 'the snapshot';
    for (let n = 0; n <= Math.max(log.length, known?.log.length ?? 0); n++) {
      const entry = log.at(n);
      if (entry !== undefined && entry === known?.log.at(n)) continue;
      if (!isSameData(JSON.stringify(entry), this.record('log', first + n)))
        return `entry ${first + n}`;
    }
    this.known = stored;
    return undefined;
  }

  reaches(index: number): boolean {
    return (
      index === 0 ||
      this.record('log', index) !== undefined ||
      index <= Number(this.snapshot().head.lastIncludedIndex)
    );
  }

  /** Names a file that the snapshot on the disk needs and lacks. */
  missingFile(): string | undefined {
    const text = this.record('snapshot', 0);
    if (this.files === undefined || this.files.text !== text) {
      const manifest = decodeManifest(this.snapshot().pieces);
      this.files = {
        text,
        names: manifest === undefined ? [] : chunksOf(manifest).map(({ name }) => name),
      };
    }
    return this.files.names.find((name) => !this.contents.hasChunk(name));
  }

  private hasSnapshot({ snapshot, machine = [], first }: Stored): boolean {
    const { head, pieces } = this.snapshot();
    const isWhole =
      isSameData(JSON.stringify(snapshot), JSON.stringify(head)) && isEqual(pieces, machine);
    return isWhole && this.record('log', first - 1) === undefined;
  }

  private snapshot(): {
    readonly head: Readonly<Record<string, unknown>>;
    readonly pieces: readonly unknown[];
  } {
    const { machine = [], ...head } = JSON.parse(this.record('snapshot', 0) ?? '{}');
    return { head, pieces: machine.map((index: number) => this.record('machine', index)) };
  }

  private record(part: Key['part'], index: number): string | undefined {
    return this.contents.record({ group: this.group, part, index });
  }
}
