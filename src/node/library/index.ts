/**
 * A replicated state machine in one call, and a cluster in memory to test it. See docs/library.md.
 */
export { PROTOCOLS, type ProtocolName } from '../../replica/protocols/index.ts';
export { DivergenceError } from '../server/checksums/digester.ts';
export { OptionError } from '../server/contract/options.ts';
export { StoreError } from '../server/disk/identity.ts';
export { SortedMap } from '../server/values/sorted-map.ts';
export {
  AbortError,
  InvalidValueError,
  QueryError,
  RejectedError,
  ReplicationError,
  StoppedError,
  TimeoutError,
} from './errors.ts';
export type { Apply, Codec, Evolving, Inferred, Next, ResultOf, StateMachine } from './machine.ts';
export type {
  CallOptions,
  ChangeOptions,
  Member,
  MemberEvents,
  MemberLag,
  MemberStatus,
} from './member.ts';
export { type MemberOptions, type ReplicateOptions, replicate } from './replicate.ts';
export { restore } from './restore.ts';
export { createTestCluster, type TestCluster, type TestClusterOptions } from './test-cluster.ts';
