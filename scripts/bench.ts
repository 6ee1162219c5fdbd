/**
 * `npm run bench NAME -- [options]` builds the package, and runs scripts/bench-NAME.ts. Without a
 * name, it times the checker. docs/reference/benchmarks.md describes the methods.
 */
import { runScript } from './run-script.ts';

const NAMES = ['checker', 'product', 'cluster', 'library', 'chain', 'large-state', 'restart'];

const words = process.argv.slice(2);
const [name = 'checker', ...options] = words[0]?.startsWith('-') ? ['checker', ...words] : words;
if (!NAMES.includes(name)) {
  console.error(`There is no benchmark ${name}; there are: ${NAMES.join(', ')}`);
  process.exit(1);
}

runScript('build');
runScript(`bench-${name}`, options);
