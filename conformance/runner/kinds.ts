/** The one place that turns a binding of any kind into the interface that the checks use. */
import type { Model as CodeModel, Tagged } from '../../src/core/index.ts';
import { type Program, usageError } from '../checker/index.ts';
import { isDeclared, type OpenBinding } from './compare/binding.ts';
import { atOnce } from './compare/coroutine.ts';
import type { OnPair } from './compare/exhaustive.ts';
import type { LockstepResult } from './compare/result.ts';
import { type SearchOptions, searchWaiting } from './compare/search.ts';
import type { Sides } from './compare/sides.ts';
import { constantReader, type Plain } from './compare/tla.ts';
import { DeclaredSides } from './declared/sides.ts';

/**
 * @param code replaces the binding's code
 * @throws BindingError
 */
export function sidesOf<S, A extends Tagged>(
  program: Program,
  binding: OpenBinding<S, A>,
  code?: CodeModel<S, A>,
): Sides<S, A> {
  return isDeclared(binding)
    ? new DeclaredSides(program, binding, code)
    : binding.sides(program, code ?? binding.code?.(constantReader(program.model), program));
}

/**
 * A new copy of the binding's pure code for a model, which shares no caches with other copies.
 * @throws TlaError `usage` if the code is not pure
 */
export function codeOf<S, A extends Tagged>(
  program: Program,
  binding: OpenBinding<S, A>,
  constant: (name: string) => Plain = constantReader(program.model),
): CodeModel<S, A> {
  if (binding.code !== undefined) return binding.code(constant, program);
  throw usageError(
    `This command needs a binding of pure functions, but ${binding.protocol} is a stateful binding`,
  );
}

/**
 * Checks one model of code that never has to be awaited.
 * @throws LayoutMismatch (see `withProgram`), TlaError
 */
export function search<S, A extends Tagged>(
  program: Program,
  binding: OpenBinding<S, A>,
  options: SearchOptions,
  onPair?: OnPair<S, A>,
): LockstepResult {
  return atOnce(searchWaiting(sidesOf(program, binding), options, onPair));
}
