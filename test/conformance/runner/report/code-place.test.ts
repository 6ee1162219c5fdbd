import { describe, expect, test } from 'vitest';
import { codePlace, sourceProblem } from '../../../../conformance/runner/report/code-place.ts';

/** In each file, a comment `<- NAME, ...` marks the line that those names must find. */
const FILES: Readonly<Record<string, string>> = {
  'lock.ts': `
/*
  acquire(c) {
*/
interface Locking {
  acquire(c: string): Promise<void>;
  renew: (c: string) => void;
}
const brace = /[{']/;
function caller(lock: Locking) {
  const release = 1;
  acquire('{');
  switch (release) {
  }
}
export function ResetAll() {} // <- ResetAll
export function Reset(s: number): void;
export function Reset(s: unknown) {} // <- Reset
export const Lose = wrap(() => 1); // <- Lose
export default async function* drain() {} // <- Drain
export class Lock<T extends { id: string }> extends Emitter<{ a: [T] }> { // <- Lock
  abstract expire(): { at: number }
  async acquire(c: string): Promise<{ ok: boolean } | undefined> { // <- acquire, Acquire, Lock.acquire
  }
  private static async tryAcquire<K extends Map<string, () => void>>( // <- TryAcquire, try_acquire
    c: K,
    done = (x: number) => {},
  ): Promise<void> {}
  #grant(c) { return c; } // <- #grant, Grant, Lock.#grant
  readonly renew = async (c: string): Promise<void> => {}; // <- Renew
  private steal: (c: string) => void = (c) => {}; // <- Steal
  @logged() override release(): { ok: boolean } { // <- Release
  }
  return<T extends { a: 1; b: 2 }>(c: T): 'ok' | 'no' {} // <- Return
  *waiters() {} // <- waiters
  write() {} // <- write, Lock.write
}
class Store {
  expire = c => {} // <- Expire
  write() {} // <- Store.write
}
const table = {
  write: async function () {}, // <- table.write
  Tick: (s) => s, // <- Tick
  Tock(s) { return s; }, // <- Tock
};
`,
  'lock.go': `
type Lock struct{} // <- Lock
type Locker interface {
	Acquire(c string)
}
var help = \`
func Acquire() {}
\`
func (l *Lock) Acquire(c string) {} // <- Acquire, Lock.Acquire
func (s Store[K, V]) Acquire( // <- Store.Acquire
	c string,
) {}
func (*Lock) tryAcquire() {} // <- TryAcquire
func Release[T any](l T) {} // <- Release
`,
  'lock.rs': `
pub trait Locking {
    fn acquire(&mut self, c: [u8; 4]) -> [u8; 2];
}
pub struct Lock<'a> { name: &'a str } // <- Lock
impl<'a, F: Fn() -> Vec<u8>> Locking for sync::Lock<'a> where F: Send {
    fn acquire(&mut self, c: &'a str) { let _ = '{'; } // <- Acquire, Lock::acquire, Lock.acquire
    pub(crate) async fn try_acquire<T: Into<u8>>( // <- TryAcquire
        &mut self,
    ) -> bool { true }
}
impl Store {
    pub fn acquire(&self) {} // <- Store::acquire
}
fn send_rpc() {} // <- SendRPC
`,
  'lock.py': `
class Lock:  # <- Lock
    """
    def acquire(self): ...
    """
    def _acquire(self): ...  # <- _acquire
    def acquire(self, c):  # <- Acquire, Lock.acquire
        pass

    @staticmethod
    async def try_acquire(  # <- TryAcquire, Lock.try_acquire
        c,
    ): ...
class Store(
    Base,
):
    def acquire(self): ...  # <- Store.acquire
def release(lock): ...  # <- Release
`,
  'mutex.ts': 'export class Lock {\n  lock() {}\n}\n',
};
const read = (file: string): string | undefined => FILES[file];

describe.each(['lock.ts', 'lock.go', 'lock.rs', 'lock.py'])('%s', (file) => {
  const marked = (read(file) ?? '')
    .split('\n')
    .flatMap((line, i) =>
      (/ <- (.*)/.exec(line)?.[1]?.split(', ') ?? []).map((name) => [name, i + 1] as const),
    );
  test.each(marked)(
    'a report finds the line on which a function or action is defined in a source file (%s, line %i)',
    (name, line) => {
      expect(codePlace({ file, name }, read)).toBe(`${file}:${line}`);
    },
  );
});

test.each([
  ['lock.ts', 'Switch'],
  ['lock.ts', 'Store.acquire'],
  ['lock.py', 'Store.release'],
  ['missing.ts', 'acquire'],
])(
  'a report cites a source file without a line number if it cannot find the function in that file (file %s, function %s)',
  (file, name) => {
    expect(codePlace({ file, name }, read)).toBe(file);
  },
);

test("if a class and its method both have an action's name, the report points at the method", () => {
  expect(codePlace({ file: 'mutex.ts', name: 'Lock' }, read, 'Lock')).toBe('mutex.ts:2');
  expect(codePlace({ file: 'mutex.ts', name: 'Lock' }, read, 'Unlock')).toBe('mutex.ts:1');
});

test.each([
  [
    'lock.ts',
    'aquire',
    "the binding's source names aquire, which was not found in lock.ts; did you mean acquire?",
  ],
  [
    'lock.ts',
    'Stor.write',
    "the binding's source names Stor.write, which was not found in lock.ts; did you mean Store.write?",
  ],
  ['missing.ts', 'Crash', "the binding's source names the file missing.ts, which does not exist"],
  ['lock.ts', 'acquire', undefined],
  ['lock.ts', 'Crash', undefined],
  ['', 'acquire', undefined],
])(
  'a binding\'s reference to source code causes a warning only if the file is missing or the function is misspelled ("%s", %s)',
  (file, name, expected) => {
    expect(sourceProblem({ file, name }, read, 'Crash')).toBe(expected);
  },
);
