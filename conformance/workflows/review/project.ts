/** The settings of the project under review. */
import type { Project } from '../../runner/index-node.ts';
import type { Selection } from './repository.ts';

export interface ReviewedProject extends Pick<Project, 'rigour'> {
  /**
   * The module that exports the bindings, relative to the root. Paths in the bindings are relative
   * to `home`.
   */
  readonly entry: string;
  readonly home: string;
  /**
   * True if the code consists of pure functions and reads no files. Its declarations then show
   * everything that it uses.
   */
  readonly isPure: boolean;
  /**
   * True if the code is in `src`, and the bindings are in `conformance`, beside the engine. They
   * then import the engine by path.
   */
  readonly containsEngine: boolean;
  /** The only files that the bindings may need, apart from the configurations of their models. */
  readonly inputs: Selection | undefined;
  /** The titles of the bindings that are built into the explorer. */
  readonly explored: readonly string[];
  /** The mutants that are known to survive, by id, each with the reason. */
  readonly known: ReadonlyMap<string, string>;
}
