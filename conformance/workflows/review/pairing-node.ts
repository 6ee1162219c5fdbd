/** Collects the functions and the definitions of a binding, so that they can be paired by name. */
import { join, posix } from 'node:path';
import type { AnyBinding } from '../../runner/index.ts';
import { isChild } from '../../runner/index-node.ts';
import { isFile, readTextFile } from '../../support/index-node.ts';
import { changedArms, type Declaration, functionsIn } from './declarations-node.ts';
import { type Definitions, type Locate, type Pairing, piecesOf } from './places-node.ts';
import type { Usage, Used } from './usage-node.ts';
import { isCode } from './versions-node.ts';

export function pairingOf(
  { binding, old, now }: Usage,
  changedFiles: readonly string[],
): Omit<Pairing, 'isChanged' | 'root'> {
  const after = now.version;
  const defined = new Set([...old.pieces.keys(), ...now.pieces.keys()]);
  const locate = locator(binding, after.home);
  // The files of bindings have no counterparts.
  const bound = ({ code }: Used): Declaration[] =>
    [...code.values()].filter(({ file }) => file !== after.entry && isCode(after, file));
  // Imports do not show which files another program consists of, so the changed sources below the
  // binding count too.
  const edited = changedFiles.filter(
    (file) =>
      isChild(binding) && SOURCE.test(file) && !posix.relative(after.home, file).startsWith('..'),
  );
  const named = after.isOwn ? [] : [...defined].flatMap((action) => locate(action)?.file ?? []);
  const unread = [...new Set([...named, ...edited])].filter(
    (file) => ![old, now].flatMap(bound).some((one) => one.file === file),
  );
  const pieces = (side: Used): Definitions['pieces'] => {
    const { root } = side.version.snapshot;
    const functions = unread.flatMap((file) =>
      isFile(root, file) ? functionsIn(file, readTextFile(join(root, file))) : [],
    );
    return piecesOf(bound(side), functions, defined, locate);
  };
  return {
    code: [pieces(old), pieces(now)],
    specification: [old.pieces, now.pieces],
    locate,
    usersOf: (name) => usersOf(name, old, now),
  };
}

/**
 * Returns the definitions of the specification whose code uses a function. If only arms of its
 * `match` changed, returns their actions.
 */
function usersOf(
  name: string,
  old: Used,
  { code, declarations, steps: defined }: Used,
): readonly string[] {
  const arms = [...code].flatMap(([key, after]) => {
    const before = old.code.get(key);
    return after.name === name && before !== undefined ? changedArms(before, after) : [];
  });
  if (arms.length > 0 && arms.every((type) => defined.has(type))) return [...new Set(arms)];
  const users = [...code.values()].filter((one) => defined.has(one.name));
  return users.flatMap((user) =>
    [...declarations.neededBy([user]).values()].some((one) => one.name === name) ? [user.name] : [],
  );
}

const SOURCE = /\.(go|rs|py|[cm]?[jt]s)$/;

function locator(binding: AnyBinding, home: string): Locate {
  return (action) => {
    try {
      const { file, name = action } = binding.open((typed) => typed.source(action));
      return { file: posix.join(home, file), name };
    } catch {
      // A binding's `source` may reject a definition that is not an action.
      return undefined;
    }
  };
}
