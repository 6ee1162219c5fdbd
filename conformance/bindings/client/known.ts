/** The generated mutants of src/client, and the deleted guards of its specifications, that no model catches. */
import { alike, BOUNDS, type KnownMutants } from '../common/known.ts';

/** The lists, by catalogue. */
export const clientKnown: Readonly<Record<string, KnownMutants>> = {
  client: {
    equivalent: [
      { id: 'IsFor-no-operand-7c64n', reason: 'A request for a session names none, and an entry always does.' },
      { id: 'IsFor-no-operand-kkxxu', reason: 'A client never uses a serial number twice, in whatever session.' },
      { id: 'actions-one-more-vpdwi', reason: 'No log is longer than the bound, so nobody is elected with more.' },
      ...alike(BOUNDS, ['isAllowed-no-operand-17rey', 'AppendEntry-no-operand-w3vhj']),
      { id: 'withSession-compare-wrj7u', reason: 'No client has two sessions, so no two names are equal.' },
    ],
    surviving: [
      {
        id: 'IsDiscarded-no-operand-8bazw',
        reason:
          'It takes a command of an expired session that comes when its client has another one, and a leader that refuses duplicates.',
      },
      {
        id: 'IsDuplicate-no-operand-efmff',
        reason: 'It takes a command that comes once more when its client has the answer, and a leader that refuses duplicates.',
      },
      {
        id: 'durable-compare-vmux3',
        reason: 'In a model only clients restart as processes, and of what is on the disk they read one number.',
      },
      { id: 'DropDuplicate-no-guard-te49i', reason: 'It takes a request that two leaders appended, and of which one copy is applied.' },
    ],
    implied: [
      ...alike('The client only names the step: the request says itself whose it is.', ['AppendEntry-01gyl', 'AnswerDuplicate-ojuhc']),
      ...alike('A request that is dropped is one that is lost, which may happen to any.', [
        'AnswerDuplicate-z8l7z',
        'DropDuplicate-i044n',
        'DropDuplicate-t6f2a',
        'DropDuplicate-y2tme',
      ]),
      { id: 'ReceiveExpired-n87bl', reason: 'No client has the session of another, so that the message is only lost.' },
    ],
  },
};
