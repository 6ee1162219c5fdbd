/** The source lines that a review shows. */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { functionsIn } from '../../../../conformance/workflows/review/declarations.ts';
import { diffOf } from '../../../../conformance/workflows/review/excerpts.ts';

test('a diff marks only the lines that differ', () => {
  expect(diffOf(['a', 'b', 'c', 'd'], ['a', 'x', 'c', 'e', 'd'])).toEqual([
    '  a',
    '- b',
    '+ x',
    '  c',
    '+ e',
    '  d',
  ]);
});

test('a diff contains both versions completely', () => {
  const lines = fc.array(fc.nat(200).map(String), { maxLength: 120, size: 'max' });
  fc.assert(
    fc.property(lines, lines, (before, after) => {
      const without = (mark: string): readonly string[] =>
        diffOf(before, after).flatMap((one) => (one[0] === mark ? [] : one.slice(2)));
      expect([without('+'), without('-')]).toEqual([before, after]);
    }),
  );
});

test('a diff of two huge versions that share no line lists one after the other', () => {
  const lines = (start: string): readonly string[] =>
    Array.from({ length: 50_000 }, (_, i) => `${start}${i}`);
  expect(diffOf(lines('a'), lines('b'))).toEqual([...lines('- a'), ...lines('+ b')]);
});

test.each([
  [
    'a.go',
    'func (l *Lock) Take(\n\tn int,\n) {\n\n\tl.n = n\n}\n\n// Other.\nfunc other() {}\n',
    ['func (l *Lock) Take(', '\tn int,', ') {', '\tl.n = n', '}'],
  ],
  [
    'a.rs',
    'impl Lock {\r\n    fn Take(&mut self) {\r\n        self.n = 1;\r\n    }\r\n}\r\n',
    ['fn Take(&mut self) {', '    self.n = 1;', '}'],
  ],
  [
    'a.py',
    'class Lock:\n    def Take(self):\n        self.n = 1\n\n    def other(self):\n        pass\n',
    ['def Take(self):', '    self.n = 1'],
  ],
])('a method in %s ends before the next definition', (file, source, text) => {
  expect(functionsIn(file, source)[0]).toMatchObject({ name: 'Lock.Take', text });
});
