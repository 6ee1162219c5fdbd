/**
 * `npm run generate` updates the generated files. `npm run generate NAME -- [arguments]` runs only
 * scripts/NAME.ts.
 */
import { runScript } from './run-script.ts';

const USUAL = ['codegen', 'cli-reference', 'model-pages', 'readme-links'];

/** These run only by name, because they are slow or need a browser. */
const ON_REQUEST = ['deep-starts', 'bug-pages'];

const NAMES = [...USUAL, ...ON_REQUEST];

const [name, ...args] = process.argv.slice(2);
if ((name !== undefined && !NAMES.includes(name)) || args.some((arg) => NAMES.includes(arg))) {
  console.error(`Name one generator, or none. There are: ${NAMES.join(', ')}`);
  process.exit(1);
}

for (const script of name === undefined ? USUAL : [name]) {
  // This generator runs the built command.
  if (script === 'codegen') runScript('build');
  runScript(script, args);
}
