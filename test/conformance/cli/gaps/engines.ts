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

export const OF_ENGINES: readonly GapExample[] = RECORDED.filter(({ name }) => name === 'live').map(
  (recorded) => ({
    kind: 'unsound',
    title: 'with an old TLC',
    files: { 'java/output': `${linesOf(recorded).join('\n')}\n`, 'java/tla2tools.jar': '' },
    programs: { 'java/bin/java': OLD_TLC },
    paths: { JAVA_HOME: 'java', TLA2TOOLS_JAR: 'java/tla2tools.jar' },
    command: [
      'check',
      join(SPECS, recorded.module),
      ...['--config', join(SPECS, `${recorded.config}.cfg`), '--engine', 'tlc'],
    ],
  }),
);
