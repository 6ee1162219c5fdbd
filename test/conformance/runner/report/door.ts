/**
 * A user's project: a door that opens, closes and can be locked, with a binding that imports
 * nothing.
 */
import { onTestFinished } from 'vitest';
import { Folder } from '../../cli/support.ts';

const FILES: Readonly<Record<string, string>> = {
  'Door.tla': `---- MODULE Door ----
EXTENDS Naturals
CONSTANT Keys
VARIABLE door
Retries == 2
Init == door = "shut"
Open == door = "shut" /\\ door' = "open"
Close == door = "open" /\\ door' = "shut"
Lock == Keys > 0 /\\ door = "shut" /\\ door' = "locked"
Next == Open \\/ Close \\/ Lock
====
`,
  'Door.cfg': 'CONSTANT Keys = 1\nINIT Init\nNEXT Next\nCHECK_DEADLOCK FALSE\n',
  'NoKey.cfg': 'CONSTANT Keys = 0\nINIT Init\nNEXT Next\n',
  'binding.mjs': `const moves = { Open: ['shut', 'open'], Close: ['open', 'shut'], Lock: ['shut', 'locked'] };
const types = Object.keys(moves);
const binding = {
  protocol: 'door', spec: 'Door.tla',
  models: [{ name: 'key', config: 'Door.cfg', size: 'default' }, { name: 'no_key', config: 'NoKey.cfg', size: 'small' }],
  code: (constant) => ({
    init: () => [{ door: 'shut' }],
    actions: () => types.map((type) => ({ type })),
    next: (s, { type }) => (s.door === moves[type][0] && (type !== 'Lock' || constant('Keys') > 0) ? { door: moves[type][1] } : undefined),
  }),
  refinement: (t) => ({
    variables: { door: (s) => t.str(s.door) },
    actions: Object.fromEntries(types.map((name) => [name, () => [{ name, parameters: [] }]])),
  }),
  source: (name) => ({ file: 'binding.mjs', name }),
};
export const door = { ...binding, open: (use) => use(binding) };
`,
};

export type Edit = readonly [file: string, find: string, replace: string];

/** Writes the project into a folder that is removed after the test. */
export function doorProject(...edits: readonly Edit[]): Folder {
  const folder = new Folder();
  onTestFinished(() => folder.remove());
  folder.write(FILES);
  for (const one of edits) edit(folder, one);
  return folder;
}

export function edit(folder: Folder, [file, find, replace]: Edit): void {
  const text = folder.read(file);
  if (!text.includes(find)) throw new Error(`${file} does not contain ${find}`);
  folder.write({ [file]: text.replace(find, replace) });
}
