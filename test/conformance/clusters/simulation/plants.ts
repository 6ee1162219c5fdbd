/** Bugs modelled on real systems. Each wraps a server's protocol or its environment. */
import type { Plant } from '../../../../conformance/clusters/simulation/servers.ts';
import { propertiesOf } from '../../../../src/core/assert.ts';
import { call, Queue } from '../../../../src/node/server/disk/tasks.ts';
import { readGreeting } from '../../../../src/node/server/recovery/greeting.ts';
import type { Envelope } from '../../../../src/node/server/world/envelope.ts';
import type { Disk } from '../../../../src/node/server/world/world.ts';

/**
 * The disk reports a write before it is durable, so a crash can undo changes that were already
 * acknowledged.
 */
export const earlyRelease: Plant = {
  world: (world) => {
    const buffered = new Queue();
    const write: Disk['write'] = (changes, done) => {
      buffered.add(
        call((written) => world.disk.write(changes, written)),
        (error) => error instanceof Error && done(error),
      );
      world.soon(() => done());
    };
    return { ...world, disk: { ...world.disk, write } };
  },
};

/** The disk reports the completion of each write twice. */
export const tellsTwice: Plant = {
  world: (world) => ({
    ...world,
    disk: {
      ...world.disk,
      write(changes, done) {
        world.disk.write(changes, (error) => {
          done(error);
          world.soon(() => done(error));
        });
      },
    },
  }),
};

/** A leader treats its whole log as committed, and never lowers that commit index. */
export const answersBeforeCommit: Plant = {
  protocol: (runnable) => {
    const known = new Map<unknown, number>();
    return {
      ...runnable,
      // Each start of a server has a configuration of its own.
      view: (c, self, state) => {
        const view = runnable.view(c, self, state);
        const commit = Math.max(
          known.get(c) ?? 0,
          view.role === 'leader' ? view.last : view.commit,
        );
        known.set(c, commit);
        return { ...view, commit };
      },
    };
  },
};

/** A retried command gets a new serial number. */
export const retriesAreNew: Plant = {
  world: (world) => {
    const asked = new Set<string>();
    const changed = (e: Envelope): Envelope => {
      if (e.kind !== 'request' || e.request.type !== 'CommandRequest') return e;
      const key = `${e.group} ${e.request.client} ${e.request.serial}`;
      if (!asked.has(key)) {
        asked.add(key);
        return e;
      }
      return { ...e, request: { ...e.request, serial: e.request.serial + 1_000_000 } };
    };
    return { ...world, send: (to, envelopes) => world.send(to, envelopes.map(changed)) };
  },
};

/** A leader answers reads at once, without asking whether it still leads. */
export const readsWithoutRound: Plant = {
  protocol: (runnable) => ({
    ...runnable,
    step: (c, self, state, event) => {
      const { role, commit } = runnable.view(c, self, state);
      if (event.type !== 'ClientRead' || role !== 'leader')
        return runnable.step(c, self, state, event);
      return {
        state,
        send: [{ type: 'ReadResponse', read: event.r, index: commit } as never],
        taken: [event as never],
      };
    },
    receiver: (m) => (runnable.readAt(m) === undefined ? runnable.receiver(m) : undefined),
  }),
};

/** A quorum check that never makes the leader step down. */
const neverStepsDown = <S>(
  _: unknown,
  __: string,
  state: S,
): { state: S; send: never[]; taken: never[] } => ({
  state,
  send: [],
  taken: [],
});

/**
 * A leader's clock almost stops, for its lease and for CheckQuorum. This exceeds the allowed drift.
 */
export const leadersClockStands: Plant = {
  protocol: (runnable) => ({
    ...runnable,
    checkQuorum: neverStepsDown,
    timed: (c, self, state, event) => {
      const isSlow = event.type === 'Elapse' && runnable.view(c, self, state).role === 'leader';
      const seen = isSlow ? { ...event, d: Math.floor(event.d / 100) } : event;
      return runnable.timed?.(c, self, state, seen) ?? { state, send: [], taken: [] };
    },
  }),
};

/** The vote is not written. */
export const forgetsItsVote: Plant = {
  protocol: (runnable) => ({
    ...runnable,
    stored: (durable) => {
      const stored = runnable.stored(durable);
      return { ...stored, meta: { ...(stored.meta as object), votedFor: undefined } };
    },
  }),
};

/** Splits each atomic write in two, so a power failure can leave only the first half. */
export const tornWrites: Plant = {
  world: (world) => ({
    ...world,
    disk: {
      read: () => world.disk.read(),
      write(changes, done) {
        const half = Math.ceil(changes.length / 2);
        world.disk.write(changes.slice(0, half), (error) =>
          error === undefined ? world.disk.write(changes.slice(half), done) : done(error),
        );
      },
      close: () => world.disk.close(),
    },
  }),
};

/**
 * Every server tells the same history after each start, so nobody objects to an old data directory.
 */
export const nobodyObjects: Plant = {
  world: (world) => {
    const changed = (e: Envelope): Envelope => {
      const greeting = e.kind === 'refusal' ? readGreeting(e.greeting) : undefined;
      if (e.kind !== 'refusal' || greeting === undefined) return e;
      return { ...e, greeting: { ...greeting, runs: [{ id: 0, from: 0, time: 0 }] } };
    };
    return { ...world, send: (to, envelopes) => world.send(to, envelopes.map(changed)) };
  },
};

/**
 * A server notices that its data directory is old, but does not recognize votes, and so gives them
 * before it has caught up.
 */
export const oldFoldersVote: Plant = {
  protocol: (runnable) => {
    const { recovery } = runnable;
    if (recovery === undefined) return runnable;
    return {
      ...runnable,
      recovery: { ...recovery, terms: (m) => ({ ...recovery.terms(m), election: undefined }) },
    };
  },
};

/**
 * Pull-based Raft as it was released: rounds start again in each term, and a heartbeat of an old
 * term is answered with its round.
 */
export const confirmsOldRounds: Plant = {
  protocol: (runnable) => ({
    ...runnable,
    step: (c, self, state, event) => {
      const result = runnable.step(c, self, state, event);
      const { type, round } = propertiesOf(event.type === 'Receive' && event.m);
      if (type !== 'HeartbeatRequest') return result;
      return {
        ...result,
        send: result.send.map((m) =>
          propertiesOf(m).type === 'HeartbeatResponse' ? { ...m, round } : m,
        ),
      };
    },
  }),
};

/** A reply of this type counts for the receiver's current term or ballot, however old it is. */
export const countsOld = (type: string, field: 'term' | 'bal'): Plant => ({
  protocol: (runnable) => ({
    ...runnable,
    step: (c, self, state, event) => {
      const { term } = runnable.view(c, self, state);
      const isOld =
        event.type === 'Receive' &&
        propertiesOf(event.m).type === type &&
        Number(propertiesOf(event.m)[field]) < term;
      return runnable.step(
        c,
        self,
        state,
        isOld ? { ...event, m: { ...event.m, [field]: term } } : event,
      );
    },
  }),
});

/** The last entry on the disk is not read at a restart. */
export const dropsLastEntry: Plant = {
  protocol: (runnable) => ({
    ...runnable,
    restored: (c, x) => runnable.restored(c, { ...x, log: x.log.slice(0, -1) }),
  }),
};

/**
 * The files of a snapshot are deleted as soon as they are written. They stay in the list of files,
 * because the server would otherwise notice the loss.
 */
export const losesChunks: Plant = {
  world: ({ chunks, ...world }) => {
    const lost = new Set<string>();
    return {
      ...world,
      chunks: {
        ...chunks,
        names: () => [...chunks.names(), ...lost],
        write: (name, bytes, done) => {
          lost.add(name);
          chunks.write(name, bytes, () => chunks.remove(name, done));
        },
      },
    };
  },
};

/** MongoDB's SERVER-22136: UpdatePosition carries no term. */
export const reportsWithoutTerm: Plant = {
  waitsForHarm: true,
  protocol: (runnable) => ({
    ...runnable,
    config: (...settings) => ({ ...runnable.config(...settings), positionTerm: false }),
  }),
};
