/** Adds traces for the actions that random ones have missed, so that no seed decides a gap. */

import { join } from 'node:path';
import { readTraceFile } from '../../engines/index-node.ts';
import { makeFolder, writeWhole } from '../../support/index-node.ts';
import type { ReplayModel } from './model.ts';
import { tracesTo } from './reach.ts';

/** The actions of one binding that no trace takes so far. */
export class MissedActions {
  private readonly known: Set<string> = new Set();
  private readonly taken: Set<string> = new Set();

  get isEmpty(): boolean {
    return this.missed().length === 0;
  }

  /** Notes the actions of a model, and those that its random traces take. */
  note(on: ReplayModel, files: readonly string[]): void {
    for (const { name } of on.labels()) this.known.add(name);
    for (const { trace } of files.flatMap((file) => readTraceFile(file, file)))
      for (const { action } of trace.plain?.().states.slice(1) ?? [])
        if (action !== undefined) this.taken.add(action);
  }

  /**
   * Writes a trace for each missed action that a search of the model reaches.
   * @param folder an absolute path, which is made if it is needed
   * @returns the new files
   */
  reachIn(on: ReplayModel, folder: string): readonly string[] {
    const labels = on.labels();
    const wanted = this.missed().filter((name) => labels.some((label) => label.name === name));
    if (wanted.length === 0) return [];

    return [...tracesTo(new Set(wanted), on.behaviours())].map(([name, text], i) => {
      const file = join(folder, `action-${i + 1}-${name.replace(/\W/g, '_')}.itf.json`);
      makeFolder(folder, folder);
      writeWhole(folder, file, text);
      this.taken.add(name);
      return file;
    });
  }

  private missed(): readonly string[] {
    return [...this.known].filter((name) => !this.taken.has(name));
  }
}
