/** The records that a run leaves. */
import type { Observation } from './monitor.ts';
import type { Answer, StepTrace } from './nodes.ts';
import type { Step } from './schedule.ts';
import type { View } from './view.ts';

export interface Message {
  readonly type: 'deliver';
  readonly from: string;
  readonly node: string;
  readonly number: number;
  readonly body: unknown;
  /** The position of the step that sent it, or -1 for the start. */
  readonly cause: number;
  /** The sender's view after that step. */
  readonly sender: View;
  status: 'sent' | 'delivered' | 'lost';
}

/** A step that has run. */
export interface Event {
  readonly step: Step;
  readonly received: Message | undefined;
  readonly sent: readonly Message[];
  /** The name of the command or read that the step has started. */
  readonly request: string | undefined;
  readonly answers: readonly Answer[];
  /** What the rules have seen. Undefined if there was nothing new. */
  readonly observation: Observation | undefined;
  readonly before: View;
  /** The same object as `before` if nothing has changed. */
  readonly after: View;
  readonly replicated: number;
  readonly trace?: StepTrace | undefined;
}

/**
 * A formula of the specification that the cluster must reach after the faults, and its value after
 * so many observations.
 */
export interface Goal {
  readonly name: 'AllHaveCommitted' | 'AllHaveApplied' | 'HandoverEnds';
  readonly nodes: readonly string[];
  readonly commands: readonly string[];
  readonly holds: boolean;
  readonly observed: number;
}
