/**
 * Programs as users have written them against the releases. Each is a module that asserts what it was given. They are never changed to fit a
 * later version: what breaks one of them breaks its users.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { evaluateExpression } from 'lockstep-consensus/tla';
import { expect, it } from 'vitest';

const folder = new URL('./programs/', import.meta.url);
const programs = readdirSync(folder).filter((name) => name.endsWith('.ts'));

it('nothing has to be loaded before a specification is read', () => {
  expect(evaluateExpression('Cardinality({1, 2, 2})', { extends: ['FiniteSets'] }).text).toBe('2');
});

it.each(programs)('%s works', async (name) => {
  await expect(import(new URL(name, folder).pathname)).resolves.toBeDefined();
});

it('every part of the package has a program', () => {
  const { name, exports }: { readonly name: string; readonly exports: object } = JSON.parse(
    readFileSync(new URL('../../package.json', import.meta.url), 'utf8'),
  );
  const imported = programs.flatMap((file) =>
    [...readFileSync(new URL(file, folder), 'utf8').matchAll(/from '([^']+)'/g)].map(([, from]) => from),
  );
  const parts = Object.keys(exports).filter((path) => path !== './package.json');
  expect(parts.filter((path) => !imported.includes(`${name}${path.slice(1)}`))).toEqual([]);
});
