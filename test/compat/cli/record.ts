/**
 * Records what the command line of the latest release takes and answers. Run it in a clone of that
 * release:
 *
 *     node --import tsx test/compat/cli/record.ts | gzip -9n > test/compat/cli/RELEASE.gz
 */
import { commandLine } from './program.ts';
import { type Answer, answerTo, CASES } from './runs.ts';

const answers: Answer[] = [];
for (const one of Object.values(CASES).at(-1) ?? []) answers.push(await answerTo(one));
console.log(JSON.stringify({ commands: await commandLine(), answers }));
