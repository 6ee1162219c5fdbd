import { join } from 'node:path';
import { linesOf, RECORDED, SPECS } from '../../engines/tlc/recorded.ts';
import type { GapExample } from './example.ts';

/** Its help lacks an option of later versions, which marks it as one that misses violations. */
const OLD_TLC = `#!/bin/sh
case " $* " in
  *' -version '*) echo 'openjdk version "17.0.1"' >&2 ;;
  *' -h '*) echo 'TLC - Version 2.20 of Day Month 2026 -noGenerateSpecTE' ;;
  *) cat "$JAVA_HOME/output" ;;
esac
`;

const NEW_TLC = OLD_TLC.replace('-noGenerateSpecTE', '-noGenerateSpecTE -suppressMessages');

export const OF_ENGINES: readonly GapExample[] = RECORDED.filter(
  ({ name }) => name === 'live',
).flatMap((recorded): readonly GapExample[] => {
  const tlc = {
    files: { 'java/output': `${linesOf(recorded).join('\n')}\n`, 'java/tla2tools.jar': '' },
    paths: { JAVA_HOME: 'java', TLA2TOOLS_JAR: 'java/tla2tools.jar' },
  };
  const command = [
    'check',
    join(SPECS, recorded.module),
    ...['--config', join(SPECS, `${recorded.config}.cfg`), '--engine', 'tlc'],
  ];
  return [
    {
      ...tlc,
      kind: 'unsound',
      title: 'with an old TLC',
      programs: { 'java/bin/java': OLD_TLC },
      command,
    },
    {
      ...tlc,
      kind: 'unconfirmed',
      title: 'without a second opinion',
      programs: { 'java/bin/java': NEW_TLC },
      command: [...command, '--audit', 'off'],
    },
  ];
});
