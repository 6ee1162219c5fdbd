import { replayTests } from 'lockstep-consensus/vitest';
import { test } from 'vitest';
import { pool } from '../binding.ts';

replayTests(test, pool, 'traces/good');
