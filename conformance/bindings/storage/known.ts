/** The generated mutants of src/storage that no model catches. */
import type { KnownMutants } from '../common/known.ts';

/** The known mutants of each fault list. */
export const storageKnown: Readonly<Record<string, KnownMutants>> = {
  'storage/log-file': {
    equivalent: [
      {
        id: 'CanRot-no-operand-oztt9',
        reason: 'A torn or empty record has no mark that could cover another record.',
      },
      {
        id: 'Save-no-operand-gqnca',
        reason: 'With a mapped page, the state machine applies only durable records.',
      },
      {
        id: 'Rot-no-guard-p2kt8',
        reason:
          'A covered record was durable, so only rot can tear it, and a model allows one rot.',
      },
    ],
  },
  'storage/page-store': {
    equivalent: [
      {
        id: 'Readable-one-more-ov9ef',
        reason: 'No transaction has the number after the last one.',
      },
    ],
  },
};
