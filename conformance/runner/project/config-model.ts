/**
 * Combines a configuration's comments with its entry in a manifest. Every reader of expected
 * verdicts goes through this file.
 */
import { existsSync, readdirSync } from 'node:fs';
import { basename, dirname, join, parse, resolve } from 'node:path';
import { type Loc, orUndefined, parseConfig, type Source } from '../../checker/index.ts';
import { attempt } from '../../support/index.ts';
import { moduleOfConfig } from './config-module.ts';
import {
  type Comments,
  commentsOf,
  type Expectation,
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
  readonly size: string | undefined;
  readonly counts: Counts;
}

/** A configuration with its module, and the result that it should give. */
export interface ConfigModel {
  readonly config: string;
  readonly spec: string;
  /** True if neither a comment nor the same file name identifies the module. */
  readonly isGuessed: boolean;
  readonly expectation: Expectation;
  /** False if the model is only expected to hold by default. */
  readonly isStated: boolean;
  /** The location of the `expect` comment. */
  readonly loc: Loc | undefined;
  readonly prediction: Comments['prediction'];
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

/** @throws TlaError `config` if the module is unclear, or if the comments are wrong */
export function configModel(
  cwd: string,
  config: Source,
  recorded: Recorded | undefined,
): ConfigModel {
  const comments = commentsOf(config);
  const { expect, module } = comments;
  const spec = specOf(cwd, config.path, comments);
  return {
    config: config.path,
    spec,
    isGuessed: module === undefined && parse(spec).name !== parse(config.path).name,
    expectation: expect?.expectation ?? HOLDS,
    isStated: expect !== undefined,
    loc: expect?.loc,
    prediction: comments.prediction,
    vacuous: comments.vacuous,
    mark: expect?.mark ?? MARK_OF_SIZE.get(recorded?.size),
    limits: expect?.limits ?? {},
    counts: recorded?.counts ?? {},
  };
}

function specOf(cwd: string, config: string, comments: Comments): string {
  const folder = dirname(config);
  const list = (path: string): readonly string[] =>
    attempt(() => readdirSync(resolve(cwd, folder, path))) ?? [];
  const has = (path: string): boolean => existsSync(resolve(cwd, folder, path));
  return join(folder, moduleOfConfig(basename(config), comments, { has, list }));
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
