/** The tutorial's pool under git, and the edits that lead to each verdict. */
import { Dial, type Edit, type Files } from '../workflows/review/support.ts';

const FILES: Files = {
  'Pool.tla': String.raw`---- MODULE Pool ----
EXTENDS Integers, FiniteSets
CONSTANTS Worker, Size
VARIABLES borrowers, free
Init == borrowers = {} /\ free = Size
Borrow(w) == free > 0 /\ w \notin borrowers /\ borrowers' = borrowers \cup {w} /\ free' = free - 1
GiveBack(w) == w \in borrowers /\ borrowers' = borrowers \ {w} /\ free' = free + 1
Next == \E w \in Worker : Borrow(w) \/ GiveBack(w)
NotOverdrawn == Cardinality(borrowers) <= Size
====`,
  'Pool.cfg': 'CONSTANTS Worker = {w1, w2, w3} Size = 2 INIT Init NEXT Next INVARIANT NotOverdrawn',
  'pool.js': `export function Borrow(pool, worker) {
  if (pool.free === 0 || pool.borrowers.has(worker)) return;
  pool.borrowers.add(worker);
  pool.free -= 1;
}
export function GiveBack(pool, worker) {
  if (pool.borrowers.delete(worker)) pool.free += 1;
}`,
  'binding.js': `import { liveBinding } from 'lockstep-consensus/live';
import { Borrow, GiveBack } from './pool.js';
export const pool = liveBinding({
  spec: 'Pool.tla',
  source: 'pool.js',
  create: ({ Size }) => ({ borrowers: new Set(), free: Size }),
  handlers: {
    Borrow: (pool, { w }) => Borrow(pool, w),
    GiveBack: (pool, { w }) => GiveBack(pool, w),
  },
  read: ({ borrowers, free }) => ({ borrowers, free }),
});`,
  'notes.md': 'A pool.',
};

export function poolProject(...edits: readonly Edit[]): Dial {
  return new Dial(FILES).commit().edit(...edits);
}

export const HARMLESS: Edit = ['pool.js', 'pool.free -= 1', 'pool.free += -1'];
export const NO_GUARD: Edit = ['pool.js', ' || pool.borrowers.has(worker)', ''];
export const WRONG_VALUE: Edit = ['pool.js', 'pool.free += 1', 'pool.free += 2'];
export const KEEPS_ONE: Edit = ['pool.js', 'pool.free === 0', 'pool.free === 1'];
export const UNREACHED: Edit = ['pool.js', '=== 0', '=== 0 || pool.borrowers.size >= 5'];
export const BOTH_KEEP_ONE: readonly Edit[] = [KEEPS_ONE, ['Pool.tla', 'free > 0', 'free > 1']];
export const BOTH_OVERDRAW: readonly Edit[] = [
  ['pool.js', 'pool.free === 0 || ', ''],
  ['Pool.tla', 'free > 0 /\\ ', ''],
];

export const REVIEW: readonly string[] = [
  'review',
  'HEAD',
  '--workers',
  '1',
  '--time-limit',
  '600',
];
export const NO_MUTANTS: readonly string[] = ['--mutant-seconds', '0'];
