/** Collects the functions and the definitions of a binding, so that they can be paired by name. */
import { join, posix } from 'node:path';
import type { AnyBinding } from '../../runner/index.ts';
import { isChild } from '../../runner/index-node.ts';
import { isFile, readTextFile } from '../../support/index-node.ts';
import { type Alias, changedArms, type Declaration, functionsIn } from './declarations.ts';
import { type Definitions, type Locate, type Pairing, piecesOf } from './places.ts';
import type { Usage, Used } from './usage.ts';
import { isCode } from './versions.ts';

export function pairingOf(
  { binding, old, now }: Usage,
  changedFiles: readonly string[],
): Omit<Pairing, 'isChanged' | 'root'> {
  const after = now.version;
  const defined = new Set([...old.pieces.keys(), ...now.pieces.keys()]);
  const locate = locator(binding, after.home);
  // The files of bindings have no counterparts.
  const isShown = ({ file }: Declaration): boolean => file !== after.entry && isCode(after, file);
  const bound = ({ code }: Used): Declaration[] => [...code.values()].filter(isShown);
  // Imports do not show which files another program consists of, so the changed sources below the
  // binding count too.
  const edited = changedFiles.filter(
    (file) =>
      isChild(binding) && SOURCE.test(file) && !posix.relative(after.home, file).startsWith('..'),
  );
  const named = after.isPure ? [] : [...defined].flatMap((action) => locate(action)?.file ?? []);
  const unread = [...new Set([...named, ...edited])].filter(
    (file) => ![old, now].flatMap(bound).some((one) => one.file === file),
  );
  const pieces = (side: Used, other: Used): Definitions['pieces'] => {
    const aliases = redirected(side, other, changedFiles);
    // A declaration that only one version uses has not been added or removed. If it has a namesake
    // in this version, it has probably moved, so the two are compared.
    const hasMoved = ({ name }: Declaration): boolean =>
      bound(side).some((one) => one.name === name) && !aliases.some((one) => one.name === name);
    const unused = [...other.code].flatMap(([key, one]) =>
      side.code.has(key) || hasMoved(one) ? [] : (declaredIn(side, one, changedFiles) ?? []),
    );
    const declarations = [...side.code.values(), ...unused, ...aliases].filter(isShown);
    const { root } = side.version.snapshot;
    const functions = unread.flatMap((file) =>
      isFile(root, file) ? functionsIn(file, readTextFile(join(root, file))) : [],
    );
    return piecesOf(declarations, functions, defined, locate);
  };
  return {
    code: [pieces(old, now), pieces(now, old)],
    specification: [old.pieces, now.pieces],
    locate,
    usersOf: (name) => usersOf(name, old, now),
  };
}

/** Finds a declaration of the other version, even in a file that this version does not load. */
function declaredIn(
  { declarations }: Used,
  other: Declaration,
  changedFiles: readonly string[],
): Declaration | undefined {
  return changedFiles.includes(other.file) ? declarations.at(other) : other;
}

/**
 * The imports and re-exports that stand for another declaration in the other version. One that only
 * follows a declaration to its new file is left out.
 */
function redirected(side: Used, other: Used, changedFiles: readonly string[]): readonly Alias[] {
  const usedTarget = ({ declarations, code }: Used, { target }: Alias): Declaration | undefined =>
    [...declarations.neededBy([target])].find(([key]) => code.has(key) && !key.endsWith(' '))?.[1];
  const isInBoth = (one: Declaration | undefined, version: Used): boolean =>
    one !== undefined && declaredIn(version, one, changedFiles) !== undefined;

  return changedFiles.flatMap((file) =>
    side.declarations.aliasesIn(file).filter((own) => {
      const twins = other.declarations.aliasesIn(file).filter(({ name }) => name === own.name);
      const [twin] = twins;
      if (twin === undefined || twins.some(({ meaning }) => meaning === own.meaning)) return false;
      return isInBoth(usedTarget(side, own), other) || isInBoth(usedTarget(other, twin), side);
    }),
  );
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
      return { file: file && posix.join(home, file), name };
    } catch {
      // A binding's `source` may reject a definition that is not an action.
      return undefined;
    }
  };
}
