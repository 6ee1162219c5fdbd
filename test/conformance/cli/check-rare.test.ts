/** `lockstep check --runs --rare` */
import { afterAll, expect, it } from 'vitest';
import { Folder, spec } from './support.ts';

const folder = new Folder();
afterAll(() => folder.remove());

/**
 * The state is a pair of a height and the number of crashes, so a crash always leads to a new
 * state.
 */
const CLIMB = `Init == x = <<0, 0>>
Up == x[1] < 30 /\\ x' = <<x[1] + 1, x[2]>>
Crash == x' = <<0, x[2] + 1>>
Next == Up \\/ Crash
Low == x[1] < 30`;
folder.write(spec('Climb', CLIMB));

const simulate = (...more: readonly string[]) =>
  folder.run(['check', 'Climb.tla', '--runs', '5', '--seed', '1', ...more]);

it('`--rare Crash` makes a simulation take the Crash action less often, so it finds a violation that it otherwise misses', async () => {
  expect((await simulate('--invariant', 'Low')).code).toBe(0);
  const { code, out } = await simulate('--invariant', 'Low', '--rare', 'Crash');
  expect(code).toBe(12);
  expect(out).toContain('--rare Crash');
});

it('a simulation still sometimes takes an action whose probability is lowered with --rare', async () => {
  await simulate('--rare', 'Crash', '--depth', '29', '--trace-out', 'walks');
  const walks = folder.list().filter((name) => name.endsWith('.json'));
  expect(walks.some((name) => folder.read(name).includes('Crash'))).toBe(true);
});

it('`check` explains a misuse of --rare, such as a misspelled action name or a missing --runs', async () => {
  expect((await simulate('--rare', 'Crash,Crush')).err).toContain(
    '--rare names Crush, which module Climb does not define',
  );
  expect((await folder.run(['check', 'Climb.tla', '--rare', 'Crash'])).err).toContain(
    '--rare needs --runs',
  );
  expect((await simulate('--rare', 'Crash', '--engine', 'tlc')).err).toContain(
    '--rare works only with the embedded engine',
  );
});
