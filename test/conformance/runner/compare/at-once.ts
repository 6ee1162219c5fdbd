/** The runner's checks for pure code, which never has to be awaited. */
import type { Program } from '../../../../conformance/checker/index.ts';
import type { OpenBinding } from '../../../../conformance/runner/compare/binding.ts';
import { atOnce } from '../../../../conformance/runner/compare/coroutine.ts';
import {
  type LockstepOptions,
  lockstepWaiting,
  type OnPair,
} from '../../../../conformance/runner/compare/exhaustive.ts';
import { type WalkOptions, walksWaiting } from '../../../../conformance/runner/compare/walk.ts';
import { sidesOf } from '../../../../conformance/runner/kinds.ts';
import { type NamedTrace, Replayer } from '../../../../conformance/runner/replay/index.ts';
import type { Tagged } from '../../../../src/core/index.ts';

export function lockstep<S, A extends Tagged>(
  program: Program,
  binding: OpenBinding<S, A>,
  options: LockstepOptions = {},
  onPair?: OnPair<S, A>,
) {
  return atOnce(lockstepWaiting(sidesOf(program, binding), options, onPair));
}

export function walks<S, A extends Tagged>(
  program: Program,
  binding: OpenBinding<S, A>,
  options: WalkOptions,
  onPair?: OnPair<S, A>,
) {
  return atOnce(walksWaiting(sidesOf(program, binding), options, onPair));
}

export function replay<S, A extends Tagged>(
  program: Program,
  binding: OpenBinding<S, A>,
  traces: readonly NamedTrace[],
) {
  return atOnce(new Replayer(sidesOf(program, binding)).run(traces));
}
