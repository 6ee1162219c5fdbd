import genericPool from 'generic-pool';

/**
 * `creating` contains a function for each resource that the pool has asked for, which delivers the
 * resource.
 */
export function create({ MinSize, MaxSize, Clients }) {
  const s = { clients: Clients, creating: [], alive: 0, lent: [], waiting: 0, phase: 'open' };
  const factory = {
    create: () => new Promise((deliver) => s.creating.push(deliver)),
    async destroy() {
      s.alive -= 1;
    },
  };
  s.pool = genericPool.createPool(factory, { min: MinSize, max: MaxSize });
  return s;
}

export async function acquire(s) {
  s.waiting += 1;
  try {
    s.lent.push(await s.pool.acquire());
  } catch (error) {
    if (s.phase === 'open') throw error;
  }
  s.waiting -= 1;
}

export function finishCreation(s) {
  s.alive += 1;
  s.creating.shift()({});
}

export async function shutDown(s) {
  s.phase = 'closing';
  await s.pool.drain();
  await s.pool.clear();
  s.phase = 'closed';
}

export const read = (s) => ({
  creating: s.creating.length,
  alive: s.alive,
  lent: s.lent.length,
  waiting: s.waiting,
  phase: s.phase,
});
