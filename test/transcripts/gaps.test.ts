/** The examples of every kind of gap that a binding can have. */
import { OF_CONFORM } from '../conformance/cli/gaps/conform.ts';
import type { GapExample } from '../conformance/cli/gaps/example.ts';
import { OF_KIT } from '../conformance/cli/gaps/kit.ts';
import { OF_REPLAY } from '../conformance/cli/gaps/replay.ts';
import { OF_REVIEW } from '../conformance/cli/gaps/review.ts';
import { type Scenario, transcripts } from './transcript.ts';

function scenario({ kind, title, files, edits = {}, command }: GapExample): [string, Scenario] {
  const name = `${command[0]} ${kind} ${title}`.toLowerCase().match(/\w+/g)?.slice(0, 9).join('-');
  const isRandom = command.join(' ') === 'replay';
  const line = isRandom ? 'replay --seed 1 --workers 1' : command.join(' ');
  const hasEdits = Object.keys(edits).length > 0;
  return [name ?? kind, { files, steps: [...(hasEdits ? [{ write: edits }] : []), line] }];
}

// The kit's example of unawaited work would leave a file watcher in this process.
const ofKit = OF_KIT.filter(({ kind }) => kind !== 'unawaited');

transcripts(
  'gaps',
  Object.fromEntries([...OF_CONFORM, ...OF_REPLAY, ...ofKit, ...OF_REVIEW].map(scenario)),
);
