/** Makes the links with which a review opens its findings in the explorer. */
import { posix } from 'node:path';
import type { KeptProgram } from '../../checker/index.ts';
import {
  type At,
  forCommand,
  linkInFiles,
  linkInProtocol,
  type Machine,
  machineFor,
  type State,
  type StateLink,
  type StepDifference,
  wordsFor,
} from '../../explorer/index.ts';
import { type AnyBinding, titleOf } from '../../runner/index.ts';
import { findSpec } from '../../runner/index-node.ts';

/** A state of one version. */
export interface Target {
  readonly binding: AnyBinding;
  readonly program: KeptProgram;
  /** Finds the state in the explorer's machine. */
  find(machine: Machine<State>): At | undefined;
}

/** The model that a link opens. */
export interface LinkedModel {
  readonly model: string;
  /** Whether the protocol is built into the explorer. */
  readonly isExplored: boolean;
  /** The folder that the binding's paths are relative to, as the user would type it. */
  readonly folder: string;
  /** The same folder in the version under review. */
  readonly after: { readonly home: string };
}

function found(
  { binding, program, find }: Target,
  withCode: boolean,
  difference: StepDifference | undefined,
): At | undefined {
  const at = program.run((compiled) =>
    binding.open((typed) => find(machineFor(compiled, typed, withCode))),
  );
  return at && { ...at, difference };
}

/** A link that contains the specification under review. */
function linkWithFiles({ model, folder, after }: LinkedModel, target: Target, at: At): StateLink {
  const { spec, models } = target.binding;
  const config = posix.join(
    posix.dirname(spec),
    models.find(({ name }) => name === model)?.config ?? '',
  );
  const words = wordsFor(
    { spec: { path: posix.join(folder, spec), text: '' } },
    { config: posix.join(folder, config) },
  );
  return linkInFiles(findSpec(after.home, spec, { config }), words, at);
}

/**
 * A link to a state of the version under review, or undefined if the explorer cannot reach the
 * state.
 * @param old the same state in the old version. A hosted explorer contains the built-in protocols
 *   without the change, so its link must follow the old version's steps.
 */
export function reviewLink(
  of: LinkedModel,
  now: Target,
  old?: Target,
  difference?: StepDifference,
): StateLink | undefined {
  const inProtocol = (target: Target | undefined): At | undefined =>
    of.isExplored && target !== undefined ? found(target, true, difference) : undefined;
  const local = inProtocol(now);
  const hosted = inProtocol(old);
  const inFiles =
    local === undefined || hosted === undefined ? found(now, false, difference) : undefined;

  const linkTo = (builtIn: At | undefined, shown: (at: At) => At): StateLink | undefined =>
    builtIn === undefined
      ? inFiles && linkWithFiles(of, now, shown(inFiles))
      : linkInProtocol(titleOf(now.binding), of.model, undefined, shown(builtIn));
  const command = linkTo(local, (at) => ({
    ...at,
    difference: difference && forCommand(difference),
  }));
  return command && { argv: command.argv, hash: linkTo(hosted, (at) => at)?.hash };
}
