/** The commands of `npm start`. */

export interface Protocol {
  readonly title: string;
  readonly name: string;
  /** A model with three servers, which is searched completely. */
  readonly model: string;
  /** True if the model lists the allowed candidates or messages. */
  readonly isScenario: boolean;
  /**
   * A property-based test. In one small model, some guards never decide alone, so their deletion
   * would pass. test/scripts/start.slow.test.ts deletes each guard.
   */
  readonly wide: string;
}

const RAFT = { model: 'stale', isScenario: true, wide: 'wide_2' };

export const PROTOCOLS: readonly Protocol[] = [
  { title: 'Basic Raft', name: 'basic-raft', ...RAFT },
  { title: "MongoDB's pull-based Raft", name: 'basic-pull-raft', ...RAFT },
  { title: 'Paxos', name: 'paxos', model: 'small', isScenario: false, wide: 'wide_4' },
];

export function commandsOf({
  name,
  model,
  wide,
}: Protocol): Readonly<Record<'check' | 'replay' | 'conform', string>> {
  return {
    check: `check ${name} --model ${model}`,
    replay: `replay ${name} --model ${model} --seed 1`,
    conform: `conform ${name} --model ${model},${wide}`,
  };
}

/** The model of each Raft that is no scenario. It is too large for a first command. */
export const ORDINARY = 'ordinary';

export const MISSING_TERM = 'check basic-pull-raft --model missing-term-bug';
