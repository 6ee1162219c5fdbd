/** Runs TLC on an infinite model for live.slow.test.ts. */
import { openEngine } from '../../../../conformance/engines/launch/open.ts';

const [spec = '', config = ''] = process.argv.slice(2);
const opened = await openEngine('tlc', process.env);
if ('engine' in opened) await opened.engine.check({ spec, config, libraries: [] });
