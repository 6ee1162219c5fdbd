/** A user's project: a shelf that lends books, with a stateful binding. */
import { mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { packageRoot } from '../../../conformance/runner/index-node.ts';
import { type Edit, edit } from '../runner/report/door.ts';
import { Folder } from './support.ts';

const FILES: Readonly<Record<string, string>> = {
  'Shelf.tla': `---- MODULE Shelf ----
EXTENDS Naturals
CONSTANT Book
VARIABLES lent, count
Init == lent = {} /\\ count = 0
Lend(b) == /\\ b \\notin lent
           /\\ lent' = lent \\cup {b}
           /\\ count' = count + 1
Return(b) == /\\ b \\in lent
             /\\ lent' = lent \\ {b}
             /\\ count' = count - 1
Next == \\E b \\in Book : Lend(b) \\/ Return(b)
====
`,
  'Shelf.cfg': 'INIT Init NEXT Next CONSTANT Book = {"atlas", "my novel"}',
  'shelf.mjs': `export class Shelf {
  lent = new Map();
  count = 0;
  lend(book) {
    if (this.lent.has(JSON.stringify(book))) return;
    this.lent.set(JSON.stringify(book), book);
    this.count += 1;
  }
  takeBack(book) {
    if (this.lent.delete(JSON.stringify(book))) this.count -= 1;
  }
}
`,
  'binding.mjs': `import { liveBinding } from 'lockstep-consensus/live';
import { Shelf } from './shelf.mjs';

export const shelf = liveBinding({
  spec: 'Shelf.tla',
  source: 'shelf.mjs',
  create: () => new Shelf(),
  handlers: { Lend: (shelf, { b }) => shelf.lend(b), Return: (shelf, { b }) => shelf.takeBack(b) },
  read: ({ lent, count }) => ({ lent: [...lent.values()], count }),
});
`,
};

/** The code lends a book twice. */
export const NO_GUARD: Edit = ['shelf.mjs', 'if (this.lent.has(JSON.stringify(book))) return;', ''];

/** Writes the project into a folder that is removed after the test. */
export function shelfProject(...edits: readonly Edit[]): Folder {
  const folder = new Folder();
  onTestFinished(() => folder.remove());
  folder.write(FILES);
  mkdirSync(join(folder.path, 'node_modules'));
  symlinkSync(packageRoot(), join(folder.path, 'node_modules/lockstep-consensus'));
  for (const one of edits) edit(folder, one);
  return folder;
}
