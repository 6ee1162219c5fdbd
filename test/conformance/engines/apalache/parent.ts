/** Starts a long Apalache run for live.slow.test.ts, and prints its scratch folder. */
import { apalache } from '../../../../conformance/engines/apalache/index.ts';
import { FIXTURES } from './cases.ts';

const [path = ''] = process.argv.slice(2);
await apalache(path).check(`${FIXTURES}Lift.tla`, {
  cinit: 'ConstInit',
  inv: ['TypeOK'],
  length: 100_000,
  onLine: (line) => {
    const folder = /^Output directory: (.*)\/out\//.exec(line)?.[1];
    if (folder !== undefined) console.log(folder);
  },
});
