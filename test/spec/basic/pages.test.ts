/**
 * The basic protocols are for reading, so their size, their likeness and their tables are promises
 * too.
 */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import * as conformance from '../../../conformance/index.ts';
import * as system from '../../../src/system/published.ts';

const read = (path: string) => readFileSync(new URL(`../../../${path}`, import.meta.url), 'utf8');
const SPECS = ['spec/basic/BasicRaft.tla', 'spec/basic/BasicPullRaft.tla'] as const;
const CODE = ['src/basic/raft.ts', 'src/basic/pull-raft.ts'] as const;
const actionsOf = (spec: string) =>
  [...read(spec).matchAll(/^ {4}\\\/ \\E .* : (\w+)\(/gm)].map(([, name = '']) => name);
const raft = actionsOf(SPECS[0]);
const pull = actionsOf(SPECS[1]);

it.each([...SPECS, ...CODE])('%s has at most 350 lines of at most 100 columns', (path) => {
  const lines = read(path).trimEnd().split('\n');
  expect(lines.length).toBeLessThanOrEqual(350);
  expect(lines.filter((line) => line.length > 100)).toEqual([]);
});

it.each([SPECS, CODE])(
  '%s and %s are the same text, except for what replaces AppendEntries and nextIndex',
  (...paths) => {
    const replaced = [...raft, ...pull].filter(
      (name) => !(raft.includes(name) && pull.includes(name)),
    );
    const own = new RegExp(
      `${replaced.join('|')}|nextIndex|^leaderVars|^Min\\b|const leader =`,
      'm',
    );
    const [left, right] = paths.map((path) => {
      const [text = ''] = read(path).split('@typeAlias: body');
      // The cuts are the header, the actions between these two, and the types of the messages.
      const start = text.search(/^(EXTENDS|import)/m);
      const rest = text.search(/^(\\\*|\/\*\*) Figure 2, Leaders \(5\.3, 5\.4\.2\)/m);
      const middle = text.indexOf('\n\n', text.search(/^(function )?ClientRequest/m));
      expect([0, start, middle, rest]).toEqual([0, start, middle, rest].toSorted((a, b) => a - b));
      // A type annotation stays with the line that it describes.
      return (text.slice(start, middle) + text.slice(rest))
        .split(/(?<!^\\\* @type: .*)\n/m)
        .filter((line) => !own.test(line));
    });
    expect(left?.length).toBeGreaterThan(150);
    expect(right).toEqual(left);
  },
);

it('the tables of rules link to every action', () => {
  const linked = read('spec/basic/README.md').match(/(?<=\[`)\w+(?=`\]\(actions\.md#)/g);
  expect(raft.length).toBeGreaterThan(5);
  expect(linked).toEqual(expect.arrayContaining([...raft, ...pull]));
});

it.each(['basic/raft', 'basic/pull-raft', 'paxos/binding'])(
  'conformance/bindings/%s.ts uses only functions that the package exports',
  (name) => {
    const imports = [
      ...read(`conformance/bindings/${name}.ts`).matchAll(
        /^import \{([^}]*)\} from '(\.\.\/.*)'/gm,
      ),
    ];
    const values = imports
      .flatMap(([, list = '']) => list.split(',').map((one) => one.trim()))
      .filter((one) => /^\w+$/.test(one));
    expect(values).not.toEqual([]);
    expect(values.filter((one) => !(one in system || one in conformance))).toEqual([]);
  },
);
