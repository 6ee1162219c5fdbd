/**
 * A complete driver of Raft's `step`, with timers and a disk. It also runs MultiPaxos, and
 * pull-based Raft with `runningProtocol` in place of `protocol`.
 */
import type { RaftConfig, RaftEvent, RaftMessage } from 'lockstep-consensus/raft';
import { decode, decodeDurable, protocol, restartsTimer, step } from 'lockstep-consensus/raft';

export interface Host {
  load(): string | undefined;
  /** Replaces the stored text in one piece, and returns when it is on the disk. */
  save(text: string): void;
  /** Delivers the message later. One without `to` is the answer to a read. */
  send(m: RaftMessage): void;
}

const HEARTBEAT = 50;
const ELECTION = 500;

export function start(config: RaftConfig, name: string, host: Host) {
  let saved = host.load();
  let state = protocol.init(config, name);
  if (saved !== undefined) {
    const durable = decodeDurable(JSON.parse(saved));
    if (durable === undefined) throw new Error('the stored state is damaged');
    state = protocol.restart(config, name, durable);
  }

  /** Returns false if the server refuses the event, as a follower refuses a command. */
  function handle(event: RaftEvent): boolean {
    const { state: next, send, taken } = step(config, name, state, event);
    const text = JSON.stringify(protocol.durable(next));
    if (text !== saved) host.save(text);
    if (restartsTimer(state, next, taken)) restartElectionTimer();
    saved = text;
    state = next;
    for (const m of send) host.send(m);
    return taken.length > 0;
  }

  // The timeout is random, so that candidates seldom collide.
  let election: ReturnType<typeof setTimeout> | undefined;
  function restartElectionTimer(): void {
    clearTimeout(election);
    election = setTimeout(
      () => {
        restartElectionTimer();
        handle({ type: 'ElectionTimeout' });
      },
      ELECTION * (1 + Math.random()),
    );
  }
  restartElectionTimer();

  // Followers get heartbeat timeouts too. A leader that hears no majority steps down.
  const heard = new Set<string>();
  const heartbeats = setInterval(() => handle({ type: 'HeartbeatTimeout' }), HEARTBEAT);
  const quorumChecks = setInterval(() => {
    handle({ type: 'QuorumTimeout', heard: [...heard] });
    heard.clear();
  }, ELECTION);

  return {
    handle,
    state: () => state,
    receive(from: string, data: unknown): void {
      const m = decode(data);
      if (m === undefined) return;
      heard.add(from);
      handle({ type: 'Receive', m });
    },
    stop(): void {
      clearTimeout(election);
      clearInterval(heartbeats);
      clearInterval(quorumChecks);
    },
  };
}
