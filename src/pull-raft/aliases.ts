/**
 * The contents of the deprecated namespaces `members` and `membersStep`, and `decodeConfig`. Only
 * index.ts exports them.
 */
import { decode } from './decode.ts';
import { isConfigMessage } from './messages.ts';
import type { ConfigRequest, ConfigResponse } from './types.ts';

export type { MemberChange as Change } from '../core/members.ts';
export { pullRaftObserver, pullRaftStepObserver } from './history.ts';
export * from './members.ts';
export { isConfigMessage } from './messages.ts';
export { pullRaftMembers as pullRaft, pullRaftMembersStep as pullRaftStep } from './next.ts';
export { protocol } from './protocol.ts';
export type { PullRaftEvent as Event, PullRaftStepAction as StepAction } from './step.ts';
export {
  isChange,
  nextMembers,
  type PullRaftEvent,
  type PullRaftStepAction,
  plan,
  type RunningMember,
  runningProtocol,
  step,
  type Taken,
  whyNotNow,
  whyRefused,
} from './step.ts';
export type {
  PullRaftAction as Action,
  PullRaftInput as Input,
  PullRaftMessage as Message,
} from './types.ts';

/** @deprecated Use `decode`, which accepts every message. */
export function decodeConfig(x: unknown): ConfigRequest | ConfigResponse | undefined {
  const m = decode(x);
  return m !== undefined && isConfigMessage(m) ? m : undefined;
}
