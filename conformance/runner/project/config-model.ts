/**
 * Combines a configuration's comments with its entry in a manifest. Every reader of expected
 * verdicts goes through this file.
 */
import { existsSync, readdirSync } from 'node:fs';
import { basename, dirname, join, parse, resolve } from 'node:path';
import { type Loc, orUndefined, parseConfig, type Source, TlaError } from '../../checker/index.ts';
import { attempt } from '../../support/index.ts';
import { moduleOfConfig } from './config-module.ts';
import {
  agree,
  type Comments,
  commentsOf,
  type Expectation,
  expectationOf,
  expectationText,
  HOLDS,
  type Mark,
  type Violation,
} from './expectation.ts';
import type { Limits } from './limits.ts';

export const COUNTS = ['generated', 'distinct', 'depth', 'trace'] as const;

/** The counts of a search. `trace` is the number of states in the counterexample. */
export type Counts = { readonly [count in (typeof COUNTS)[number]]?: number };

/** A configuration's entry in a manifest. */
export interface Recorded {
  /** The path of the manifest. */
  readonly manifest: string;
  readonly size: string | undefined;
  readonly counts: Counts;
  /** Manifests of version 0.1.0 state these three, which are now comments in the configuration. */
  readonly module: string | undefined;
  readonly result: string | undefined;
  readonly violates: string | undefined;
}

/** A configuration with its module, and the result that it should give. */
export interface ConfigModel {
  readonly config: string;
  readonly spec: string;
  /** True if neither a comment, a manifest nor the same file name identifies the module. */
  readonly isGuessed: boolean;
  readonly expectation: Expectation;
  /** False if the model is only expected to hold by default. */
  readonly isStated: boolean;
  /** The location of the `expect` comment. */
  readonly loc: Loc | undefined;
  readonly vacuous: Comments['vacuous'];
  readonly mark: Mark | undefined;
  readonly limits: Limits;
  readonly counts: Counts;
}

const MARK_OF_SIZE: ReadonlyMap<string | undefined, Mark> = new Map([
  ['default', 'slow'],
  ['large', 'slow'],
  ['walks', 'skip'],
  ['steps', 'skip'],
]);

/**
 * @throws TlaError `config` if the module is unclear, or if the comments are wrong or contradict
 *   the manifest
 */
export function configModel(
  cwd: string,
  config: Source,
  recorded: Recorded | undefined,
): ConfigModel {
  const comments = commentsOf(config);
  const { expect, module } = comments;
  const stated = statedExpectation(comments, recorded);
  const spec = specOf(cwd, config.path, comments, recorded);
  return {
    config: config.path,
    spec,
    isGuessed:
      module === undefined &&
      recorded?.module === undefined &&
      parse(spec).name !== parse(config.path).name,
    expectation: stated ?? HOLDS,
    isStated: stated !== undefined,
    loc: expect?.loc,
    vacuous: comments.vacuous,
    mark: expect?.mark ?? MARK_OF_SIZE.get(recorded?.size),
    limits: expect?.limits ?? {},
    counts: recorded?.counts ?? {},
  };
}

/** The expectation in the comment or the manifest, if there is one. @throws TlaError `config` */
function statedExpectation(
  { expect }: Comments,
  recorded: Recorded | undefined,
): Expectation | undefined {
  if (recorded?.result === undefined) return expect?.expectation;
  const listed = expectationOf(recorded.result, recorded.violates);
  if (listed === undefined)
    throw new TlaError(
      'config',
      `The result in ${recorded.manifest} must be ok, safety, liveness, deadlock or assumption`,
    );
  if (expect === undefined) return listed;
  if (!agree(listed, expect.expectation))
    throw new TlaError(
      'config',
      `This comment contradicts ${recorded.manifest}, which expects: ${expectationText(listed)}`,
      expect.loc,
    );
  return { ...listed, property: listed.property ?? expect.expectation.property };
}

function specOf(
  cwd: string,
  config: string,
  comments: Comments,
  recorded: Recorded | undefined,
): string {
  const folder = dirname(config);
  const list = (path: string): readonly string[] =>
    attempt(() => readdirSync(resolve(cwd, folder, path))) ?? [];
  const has = (path: string): boolean => existsSync(resolve(cwd, folder, path));
  const found = (): string =>
    join(folder, moduleOfConfig(basename(config), comments, { has, list }));
  if (recorded?.module === undefined) return found();
  const listed = join(dirname(recorded.manifest), `${recorded.module}.tla`);
  if (comments.module !== undefined && resolve(cwd, found()) !== resolve(cwd, listed))
    throw new TlaError(
      'config',
      `This comment contradicts ${recorded.manifest}, which names ${recorded.module}`,
      comments.module.loc,
    );
  return listed;
}

/** The expected result of a model, in the terms of an engine's answer. */
export interface Expected extends Counts {
  readonly verdict: 'ok' | 'deadlock' | Violation;
  readonly property?: string;
}

/**
 * Returns undefined if the comment names a PROPERTY without its kind, because only a check can tell
 * safety from liveness.
 */
export function expectedResult(
  config: Source,
  { verdict, kind, property }: Expectation,
  counts: Counts,
): Expected | undefined {
  if (verdict !== 'violates') return { verdict: verdict === 'holds' ? 'ok' : verdict, ...counts };
  const isInvariant = (): boolean =>
    orUndefined(() => parseConfig(config))?.invariants.some(({ name }) => name === property) ===
    true;
  const known = kind ?? (isInvariant() ? 'safety' : undefined);
  return known && { verdict: known, ...(property === undefined ? {} : { property }), ...counts };
}
