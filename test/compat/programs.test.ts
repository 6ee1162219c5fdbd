/**
 * Runs programs that were written against the releases. Each asserts its own results. Never edit
 * them to fit a later version, because a change that breaks them also breaks users' programs.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { evaluateExpression } from 'lockstep-consensus/tla';
import { expect, it } from 'vitest';

const folder = new URL('./programs/', import.meta.url);
const programs = readdirSync(folder).filter((name) => name.endsWith('.ts'));

it('evaluateExpression evaluates `Cardinality({1, 2, 2})` to 2 without any setup call', () => {
  expect(evaluateExpression('Cardinality({1, 2, 2})', { extends: ['FiniteSets'] }).text).toBe('2');
});

it.each(programs)(
  'the example program %s, written against an earlier release, still runs',
  async (name) => {
    await expect(import(new URL(name, folder).pathname)).resolves.toBeDefined();
  },
);

it('every entry point in package.json is imported by one of the programs that test backward compatibility', () => {
  const { name, exports }: { readonly name: string; readonly exports: object } = JSON.parse(
    readFileSync(new URL('../../package.json', import.meta.url), 'utf8'),
  );
  const imported = programs.flatMap((file) =>
    [...readFileSync(new URL(file, folder), 'utf8').matchAll(/from '([^']+)'/g)].map(
      ([, from]) => from,
    ),
  );
  const parts = Object.keys(exports).filter((path) => path !== './package.json');
  expect(parts.filter((path) => !imported.includes(`${name}${path.slice(1)}`))).toEqual([]);
});
