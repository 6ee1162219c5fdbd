/**
 * Identifies the steps of a graph, for a comparison with another thread. It uses fingerprints and
 * texts, because the ids of values and labels differ between threads. It is a sum, so the order of
 * the search does not matter.
 */
import { mix, type SpecState } from '../../runner/index.ts';
import type { Step } from './edges.ts';

export class Digest {
  private readonly texts: readonly string[];
  private readonly labelHashes: number[] = [];
  private a = 0;
  private b = 0;

  /** @param texts the text of each label */
  constructor(texts: readonly string[]) {
    this.texts = texts;
  }

  add(from: SpecState, steps: readonly Step<SpecState>[]): void {
    for (const { label, to, kind } of steps) {
      if (kind !== 'visible') continue;
      const hash = this.hashOf(label);
      this.a = (this.a + mix(mix(from.fpA, hash), to.fpA)) | 0;
      this.b = (this.b + mix(mix(from.fpB, hash), to.fpB)) | 0;
    }
  }

  text(): string {
    return `${this.a} ${this.b}`;
  }

  private hashOf(label: number): number {
    this.labelHashes[label] ??= [...(this.texts[label] ?? '')].reduce(
      (hash, letter) => mix(hash, letter.codePointAt(0) ?? 0),
      0,
    );
    return this.labelHashes[label];
  }
}
