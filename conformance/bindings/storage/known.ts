/** The generated mutants of src/storage, and the deleted guards of its specifications, that no model catches. */
import { alike, type KnownMutants } from '../common/known.ts';

/** The lists, by catalogue. */
export const storageKnown: Readonly<Record<string, KnownMutants>> = {
  'storage/log-file': {
    equivalent: [
      { id: 'CanRot-no-operand-aicp0', reason: "A record's own mark says how far the log was durable before it, and never covers itself." },
      { id: 'CanRot-no-operand-ygc43', reason: 'What is torn or empty has no mark that could cover anything.' },
      { id: 'MaySync-no-operand-b0i0j', reason: 'While the server is down, or after a sync has failed, nothing is dirty.' },
      { id: 'Save-no-operand-gqnca', reason: 'Where the page is mapped, the machine applies only what is durable.' },
      {
        id: 'Rot-no-guard-p2kt8',
        reason: 'A record that a mark covers was durable: it is torn only if it has rotted, which happens once.',
      },
    ],
    surviving: [
      { id: 'Rot-no-guard-xenfl', reason: 'No model has a log that is long enough for a second record to rot, so that it is noticed.' },
    ],
    implied: [
      { id: 'MaySync-imkjs', reason: 'In other states nothing is dirty.' },
      { id: 'Save-2hbsn', reason: 'A page that is saved as it was is the same page.' },
      { id: 'Crash-siib3', reason: 'Who is down and crashes is down.' },
      {
        id: 'Rot-bf70d',
        reason: 'The next guard asks for a mark that covers the record, and what is covered can be read until the disk has lost it.',
      },
      { id: 'Refuse-e83w0', reason: 'Records are lost only while the server is down, and one that has refused refuses again.' },
    ],
    unnoticed: [
      { id: 'Rot-yowru', reason: 'It bounds the model: a disk may lose more records, and the server refuses to serve all the same.' },
    ],
  },
  'storage/page-store': {
    equivalent: [
      { id: 'Readable-one-more-ov9ef', reason: 'No transaction has the number after the last one.' },
      ...alike('A sync fails, or the server goes down, in other phases than the one in which this step is taken.', [
        'WriteMeta-no-guard-3ic8g',
        'Ack-no-guard-dypsj',
      ]),
    ],
    implied: [
      ...alike('A sync that fails leaves the phase as it was, before this one.', ['WriteMeta-asewz', 'Ack-8h2fo']),
      { id: 'Crash-dchtr', reason: 'Who is down and crashes is down.' },
      { id: 'Refuse-j26qo', reason: 'A meta page is lost only while the server is down, and one that has refused refuses again.' },
    ],
  },
  'storage/raft-on-disk': {
    equivalent: [{ id: 'VoteIsDurable-no-operand-ba8fy', reason: 'A vote is written when its term is durable, or together with it.' }],
    surviving: [
      {
        id: 'AppendEntries-no-guard-z1f0k',
        reason: "It takes a second leader that does not have the first one's entry, and a follower that does.",
      },
    ],
    implied: [
      { id: 'VoteIsDurable-vsktu', reason: 'While the term is written there is no vote, or the vote is written with it.' },
      { id: 'Sync-oqk15', reason: 'Where nothing waits to be written a sync changes nothing.' },
      { id: 'Acknowledge-nyug5', reason: 'A leader that acknowledges its entry counts itself.' },
      { id: 'CountItself-23csb', reason: 'A follower that counts itself acknowledges its entry.' },
    ],
  },
};
