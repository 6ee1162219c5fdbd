import { type Reader, read } from '../core/index.ts';
import {
  type AcceptorDurable,
  type Ballot,
  type LearnerDurable,
  NO_BALLOT,
  type PaxosDurable,
  type PaxosMessage,
  type ProposerDurable,
} from './types.ts';

/**
 * Decoders for untrusted data, such as the result of `JSON.parse`. A decoder returns a copy that
 * shares nothing with its input, or `undefined` if a field is missing, unknown or invalid.
 */

const { either, index, is, maybe, name, object, omittable, tagged, text, where } = read;

const ballotOrNone: Reader<Ballot> = (x) => (x === NO_BALLOT ? NO_BALLOT : index(x));
const lastVote = { maxVBal: ballotOrNone, maxVal: maybe(text) };

/**
 * An acceptor has a value if and only if it has voted. Without this check, a lost `maxVal` would
 * look like one that JSON omitted.
 */
function isWholeVote(vote: Pick<AcceptorDurable, 'maxVBal' | 'maxVal'>): boolean {
  return (vote.maxVBal === NO_BALLOT) === (vote.maxVal === undefined);
}

const acceptor = object<AcceptorDurable>({
  role: is('acceptor'),
  maxBal: ballotOrNone,
  ...lastVote,
});

/**
 * Checks and copies the result of `protocol.durable`, either as it is or after JSON or
 * `structuredClone`. Pass the copy to `protocol.restart`. Returns `undefined` if the data is not a
 * valid durable state.
 */
export const decodeDurable: Reader<PaxosDurable> = either<PaxosDurable>(
  object<ProposerDurable>({ role: is('proposer'), bal: ballotOrNone }),
  where(omittable('maxVal', acceptor), isWholeVote),
  object<LearnerDurable>({ role: is('learner') }),
);

const message = tagged<PaxosMessage>({
  '1a': { bal: index },
  '1b': { acc: name, bal: index, ...lastVote },
  '2a': { bal: index, val: text },
  '2b': { acc: name, bal: index, val: text },
});

/**
 * Checks and copies a message, either as it was sent or after JSON or `structuredClone`. Returns
 * `undefined` if the data is not a valid message.
 */
export const decode: Reader<PaxosMessage> = where(
  either(message, omittable('maxVal', message)),
  (m) => m.type !== '1b' || isWholeVote(m),
);
