/** The generated mutants of src/storage, and the deleted guards of its specifications, that no model catches. */
import type { KnownMutants } from '../common/known.ts';

/** The lists, by catalogue. */
export const storageKnown: Readonly<Record<string, KnownMutants>> = {
  'storage/log-file': {
    equivalent: [
      { id: 'CanRot-no-operand-oztt9', reason: 'A torn or empty record has no mark that could cover another record.' },
      { id: 'Save-no-operand-gqnca', reason: 'With a mapped page, the state machine applies only durable records.' },
      { id: 'Rot-no-guard-p2kt8', reason: 'A covered record was durable, so only rot can tear it, and a model allows one rot.' },
    ],
    implied: [
      { id: 'Save-2hbsn', reason: 'Saving an unchanged page changes nothing.' },
      { id: 'Crash-siib3', reason: 'A crash of a server that is down changes nothing.' },
      { id: 'Rot-bf70d', reason: 'The next guard requires a mark that covers the record, and a covered record is good until it rots.' },
      { id: 'Refuse-e83w0', reason: 'Records are lost only while the server is down, and a second refusal changes nothing.' },
    ],
    unnoticed: [
      { id: 'Rot-yowru', reason: 'The guard bounds the model. If a disk loses more records, the server still refuses to serve.' },
    ],
  },
  'storage/page-store': {
    equivalent: [{ id: 'Readable-one-more-ov9ef', reason: 'No transaction has the number after the last one.' }],
    implied: [
      { id: 'Crash-dchtr', reason: 'A crash of a server that is down changes nothing.' },
      { id: 'Refuse-j26qo', reason: 'A meta page is lost only while the server is down, and a second refusal changes nothing.' },
    ],
  },
  'storage/raft-on-disk': {
    implied: [
      { id: 'Sync-oqk15', reason: 'A sync with nothing to write changes nothing.' },
      { id: 'Acknowledge-nyug5', reason: 'For a leader, Acknowledge has the same effect as CountItself.' },
      { id: 'CountItself-23csb', reason: 'For a follower, CountItself has the same effect as Acknowledge.' },
    ],
  },
};
