import { replayTests } from 'lockstep-consensus/vitest';
import { test } from 'vitest';
import { election } from '../binding.ts';

replayTests(test, election, 'traces/good');
