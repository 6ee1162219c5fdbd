/** Implements Rollout.tla as two reducers, and binds them. */
import { each, pureBinding, role } from 'lockstep-consensus/conformance';

interface Constants {
  readonly Agent: readonly string[];
  readonly Controller: string;
  readonly Versions: number;
}

interface Message {
  readonly type: 'update' | 'ack';
  readonly from: string;
  readonly to: string;
  readonly version: number;
}

interface Progress {
  readonly version: number;
  readonly acked: readonly string[];
}

type Result<S> = { readonly state: S; readonly messages: readonly Message[] } | undefined;

function agent(installed: number, { from, to, version }: Message): Result<number> {
  if (version <= installed) return undefined;
  return { state: version, messages: [{ type: 'ack', from: to, to: from, version }] };
}

function publish(s: Progress, { Agent, Controller, Versions }: Constants): Result<Progress> {
  if (s.acked.length < Agent.length || s.version === Versions) return undefined;
  const version = s.version + 1;
  const messages = Agent.map((to): Message => ({ type: 'update', from: Controller, to, version }));
  return { state: { version, acked: [] }, messages };
}

function count(s: Progress, { from, version }: Message): Result<Progress> {
  if (version !== s.version || s.acked.includes(from)) return undefined;
  return { state: { ...s, acked: [...s.acked, from].sort() }, messages: [] };
}

export const binding = pureBinding({
  spec: 'Rollout.tla',
  roles: (c: Constants) => ({
    agents: role(c.Agent, { init: () => 0, step: agent }),
    controller: role(c.Controller, {
      init: (): Progress => ({ version: 0, acked: c.Agent }),
      step: (s: Progress, event: Message | { readonly type: 'Publish' }) =>
        event.type === 'Publish' ? publish(s, c) : count(s, event),
      events: [{ type: 'Publish' }],
    }),
  }),
  read: ({ agents, controller }, msgs) => ({
    ...controller,
    installed: each(agents, (version) => version),
    msgs,
  }),
});
