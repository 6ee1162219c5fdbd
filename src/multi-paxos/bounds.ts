/**
 * The bounds of a model that depend on a server's state. The other bounds are domains in next.ts.
 * A real server has neither.
 */
import { compare } from '../core/index.ts';
import { LastSlot } from './log.ts';
import { membersAfter } from './members.ts';
import { protocol } from './protocol.ts';
import { type MultiPaxosEvent, step } from './step.ts';
import type { MultiPaxosInput, MultiPaxosModelConfig, MultiPaxosState } from './types.ts';

type Config = MultiPaxosModelConfig;

/** The actions that `MaxSlot` guards. */
const PROPOSING: readonly MultiPaxosInput['type'][] = ['BecomeLeader', 'GoOnProposing', 'Propose'];

/** Whether an action has led beyond `MaxBallot` or `MaxSlot`. */
function overshoots(
  { bounds }: Config,
  { type }: MultiPaxosInput,
  after: MultiPaxosState,
): boolean {
  if (type === 'Phase1a') return after.maxBal > bounds.maxBallot;
  return PROPOSING.includes(type) && LastSlot(after) > bounds.maxSlot;
}

/** True if the model lets server i take this action. */
export function allowsAction(
  c: Config,
  i: string,
  s: MultiPaxosState,
  input: MultiPaxosInput,
): boolean {
  const after = protocol.step(c, i, s, input);
  return after === undefined || !overshoots(c, input, after.state);
}

/**
 * True if one of an event's actions needs a ballot or a slot that the model lacks. The model then
 * leaves out the whole event, because a running server never takes only a part of it.
 */
export function needsMoreRoom(
  c: Config,
  i: string,
  s: MultiPaxosState,
  event: MultiPaxosEvent,
): boolean {
  const { state, taken } = step(c, i, s, event);
  return taken.some((input) => overshoots(c, input, state));
}

/** True if the model lets server i react to this event. */
export function allowsEvent(
  c: Config,
  i: string,
  s: MultiPaxosState,
  event: MultiPaxosEvent,
): boolean {
  const { state, taken } = step(c, i, s, withCommand(c, i, s, event));
  const isInput = (input: MultiPaxosInput): boolean =>
    input.type !== 'Propose' || c.bounds.input[i]?.includes(input.v) === true;
  return taken.every((input) => isInput(input) && !overshoots(c, input, state));
}

/** Adds the model's command for the new voters to an operator's request, if `Change` has one. */
export function withCommand(
  c: Config,
  i: string,
  s: MultiPaxosState,
  event: MultiPaxosEvent,
): MultiPaxosEvent {
  if (event.type === 'TransferLeadership' || !('j' in event || 'voters' in event)) return event;
  const members = membersAfter(c, i, s, event);
  if (typeof members === 'string') return event;
  const [v] =
    Object.entries(c.changes ?? {}).find(([, voters]) => compare(voters, members.voters) === 0) ??
    [];
  return v === undefined ? event : { ...event, v };
}
