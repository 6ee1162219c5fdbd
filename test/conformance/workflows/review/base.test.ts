/** Finds the base of a review in checkouts that lack a branch or a part of the history. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, expect, test } from 'vitest';
import { Repository } from '../../../../conformance/workflows/review/repository.ts';
import { Folder } from '../../cli/support.ts';

const folder = new Folder();
afterAll(() => folder.remove());

function git(...args: readonly string[]): string {
  const identity = ['-c', 'user.name=A', '-c', 'user.email=a@example.org'];
  return execFileSync('git', [...identity, ...args], {
    cwd: folder.path,
    input: '',
    encoding: 'utf8',
    stdio: 'pipe',
  }).trim();
}

git('init', '--bare');
const tree = git('mktree');
const commit = (name: string, ...parents: readonly string[]): string =>
  git('commit-tree', tree, '-m', name, ...parents.flatMap((parent) => ['-p', parent]));

// The feature starts at `fork`. It also merges a branch that starts at `first`, which is a shorter
// way to a common ancestor.
const first = commit('first');
const fork = commit('fork', first);
const main = commit('main', fork);
const work = ['a', 'b', 'c', 'd'].reduce((parent, name) => commit(name, parent), fork);
const feature = commit('feature', work, commit('side', first));
const branches = {
  main,
  feature,
  short: commit('short', fork),
  merged: commit('merged', main, feature),
  apart: commit('apart'),
};
for (const [name, tip] of Object.entries(branches)) git('branch', name, tip);

function clone(branch: string, ...options: readonly string[]): Repository {
  const to = join(folder.path, [branch, ...options].join(''));
  git('clone', '--branch', branch, ...options, pathToFileURL(folder.path).href, to);
  return new Repository(to);
}

test('a checkout without the base branch gets the advice to fetch it', () => {
  const repository = clone('feature', '--depth=1');
  expect(() => repository.range('origin/main')).toThrow(
    /no revision origin\/main .*`fetch-depth: 0`/,
  );
  expect(() => repository.range(undefined)).toThrow(/no branch origin\/main.*`fetch-depth: 0`/);
});

test('a shallow checkout without a merge base is refused', () => {
  expect(() => clone('feature', '--depth=1', '--no-single-branch').range('origin/main')).toThrow(
    /too shallow.*`fetch-depth: 0`/,
  );
});

test('a shallow checkout is refused if git finds an older common ancestor than the merge base', () => {
  const repository = clone('feature', '--depth=3', '--no-single-branch');
  expect(repository.git('merge-base', 'origin/main', 'HEAD').trim()).toBe(first);
  expect(() => repository.range('origin/main')).toThrow('too shallow');
  repository.git('fetch', '--unshallow');
  expect(repository.range('origin/main').base).toBe(fork);
});

test('a shallow checkout is accepted if its history proves the merge base', () => {
  expect(clone('short', '--depth=2', '--no-single-branch').range('origin/main').base).toBe(fork);
  expect(clone('merged', '--depth=2').range('HEAD^').base).toBe(main);
});

test('unrelated histories are not blamed on the checkout', () => {
  expect(() => clone('apart').range('origin/main')).toThrow(
    'origin/main and HEAD have no common ancestor',
  );
});
