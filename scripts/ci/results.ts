/** Reads from the reports of a run which reusable checks passed completely. */
import { existsSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { sumOf } from '../../conformance/support/index.ts';
import type { Result } from './record.ts';

interface TestFile {
  readonly name: string;
  readonly status: string;
  readonly assertionResults: readonly {
    readonly status: string;
    readonly meta?: { readonly skipped?: string };
  }[];
}

/**
 * No result counts unless these steps passed, because the checks would have run without their
 * programs.
 */
const SET_UP: readonly string[] = ['install', 'select', 'build', 'page'];

/** The text of a report, or '' if the run did not write it. */
export function reportIn(out: string, name: string): string {
  return existsSync(join(out, name)) ? readFileSync(join(out, name), 'utf8') : '';
}

/** The steps that passed, with their processor seconds. */
export function passedSteps(out: string): ReadonlyMap<string, number> {
  const passed = new Map<string, number>();
  for (const line of reportIn(out, 'steps').split('\n')) {
    const [name = '', verdict, , used = ''] = line.split('\t');
    if (verdict === 'passed') passed.set(name, sumOf(used.split(' + '), Number));
  }
  return passed;
}

/** @param out the folder of the reports */
export function passedUnits(root: string, out: string): ReadonlyMap<string, Result> {
  const read = (name: string): string => reportIn(out, name);
  const steps = [...passedSteps(out).keys()];
  if (!SET_UP.every((name) => steps.includes(name))) return new Map();
  // An unhandled error may belong to any file, and so may a failure of vitest that the report does
  // not explain.
  const files: readonly TestFile[] =
    read('slow.errors') === '0'
      ? JSON.parse(read('slow.json') || '{"testResults":[]}').testResults
      : [];
  const isExplained =
    steps.includes('slow-tests') || files.some(({ status }) => status === 'failed');
  return new Map([
    ...steps.map((name) => [name, { passed: 1, skipped: [] }] as const),
    ...(isExplained ? files : []).flatMap((file) =>
      resultOf(file).map((result) => [relative(root, file.name), result] as const),
    ),
  ]);
}

function resultOf({ status, assertionResults: tests }: TestFile): readonly Result[] {
  const passed = tests.filter((test) => test.status === 'passed').length;
  const skipped = tests.flatMap((test) =>
    test.status === 'skipped' ? (test.meta?.skipped ?? []) : [],
  );
  const isComplete =
    status === 'passed' && tests.length > 0 && passed + skipped.length === tests.length;
  return isComplete && !skipped.includes('no TLC') ? [{ passed, skipped }] : [];
}
