import { liveBinding } from 'lockstep-consensus/live';
import { Pool } from './src/pool.ts';
import { SPEC } from './types.ts';

export const pool = liveBinding(SPEC, {
  spec: 'spec/Pool.tla',
  source: 'src/pool.ts',
  create: ({ Size }) => new Pool(Size),
  handlers: {
    Borrow(pool, { w }) {
      try {
        pool.borrow(w);
      } catch (error) {
        if (!(error instanceof RangeError)) throw error; // only a refusal is expected
      }
    },
    GiveBack: (pool, { w }) => pool.giveBack(w),
  },
  read: (pool) => ({ borrowers: pool.borrowers, free: pool.free }),
});
