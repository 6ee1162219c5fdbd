/**
 * Writes runs of a lock in many zones, units, precisions and files. The oracle knows the true
 * times, and none of the code that reads them.
 */
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { OrdinaryLog } from '../../../../conformance/runner/validate/ordinary.ts';

const text = `---- MODULE Cron ----
VARIABLE busy
Init == busy = {}
Acquire(worker) == busy = {} /\\ busy' = {worker}
Release(worker) == worker \\in busy /\\ busy' = {}
Next == \\E w \\in {"a", "b", "c"} : Acquire(w) \\/ Release(w)
====`;
const files = {
  spec: { path: 'Cron.tla', text },
  config: { path: 'Cron.cfg', text: 'INIT Init NEXT Next' },
  read: () => undefined,
};

const WORKERS = ['a', 'b', 'c'];
/** All times are microseconds since this one. */
const START = Date.UTC(2026, 5, 1, 23, 59, 58);
const ZONES = {
  UTC: 0,
  '+02:00': 120,
  'Asia/Kathmandu': 345,
  'America/New_York': -240,
  '-0:15': -15,
};

type Zone = keyof typeof ZONES;
type Form = 'zoned' | 'trimmed' | 'local' | 'local prefix' | 'seconds' | 'whole number' | 'digits';
interface Host {
  form: Form;
  digits: 0 | 3 | 6;
  zone: Zone;
  field: string;
  /** The share of the skew by which its clock is ahead. */
  drift: number;
}
interface Step {
  action: string;
  worker: string;
  at: number;
}

function lineOf({ action, worker, at }: Step, host: Host, skew: number): string {
  const { form, digits, zone, field } = host;
  const micros = BigInt(START) * 1000n + BigInt(at + Math.floor(host.drift * skew * 1000));
  const fraction = String(micros % 1_000_000n)
    .padStart(6, '0')
    .slice(0, digits);
  const minutes = ZONES[zone];
  const date = new Date(Number(micros / 1000n) + minutes * 60_000).toISOString().slice(0, 19);
  const offset = `${minutes < 0 ? '-' : '+'}${new Date(Math.abs(minutes) * 60_000).toISOString().slice(11, 16)}`;
  const rest = digits === 0 ? '' : `.${fraction}`;
  const whole = micros / 10n ** BigInt(6 - digits);
  const time = {
    zoned: date + rest + offset,
    trimmed: date + rest.replace(/\.?0*$/, '') + offset,
    local: date.replace('T', ' ') + rest.replace('.', ','),
    'local prefix': undefined,
    seconds: Number(`${micros / 1_000_000n}${rest}`),
    'whole number': Number(whole),
    digits: String(whole),
  }[form];
  const prefix = form === 'local prefix' ? `${date.replaceAll('-', '/')}${rest} INFO ` : '';
  return `${worker} | ${prefix}${JSON.stringify({ [field]: time, action, worker })}`;
}

const host: fc.Arbitrary<Host> = fc.record({
  form: fc.constantFrom(
    'zoned',
    'trimmed',
    'local',
    'local prefix',
    'seconds',
    'whole number',
    'digits',
  ),
  digits: fc.constantFrom(0, 3, 6),
  zone: fc.constantFrom(...(Object.keys(ZONES) as Zone[])),
  field: fc.constantFrom('time', 'ts', '@timestamp'),
  drift: fc.constantFrom(0, 0.5, 1),
});
const pause = fc.oneof(fc.integer({ min: 1, max: 900 }), fc.integer({ min: 1, max: 4_000_000 }));
const run = fc.record({
  turns: fc.array(fc.tuple(fc.nat(2), pause, pause), { minLength: 2, maxLength: 6 }),
  /** For a wrong run: after which turn's start another worker takes the lock, and how soon. */
  intrusion: fc.option(fc.tuple(fc.nat(), pause, pause, pause), { freq: 2 }),
  hosts: fc.array(host, { minLength: 3, maxLength: 3 }),
  skew: fc.constantFrom(0, 0.5, 5),
  layout: fc.constantFrom('each', 'rotated', 'joined', 'mixed', 'two joined'),
  server: fc.constantFrom(undefined, 'worker', '@first-word'),
  namesZones: fc.boolean(),
});
type Run = typeof run extends fc.Arbitrary<infer T> ? T : never;

function stepsOf({ turns, intrusion }: Run): Step[] {
  const steps: Step[] = [];
  let at = 0;
  const take = (action: string, worker: number, after: number) => {
    at += after;
    steps.push({ action, worker: WORKERS[worker % 3] ?? '', at });
  };
  for (const [n, [worker, before, during]] of turns.entries()) {
    take('Acquire', worker, before);
    if (intrusion !== null && intrusion[0] % turns.length === n) {
      take('Acquire', worker + 1, intrusion[1]);
      take('Release', worker + 1, intrusion[2]);
      at += intrusion[3];
    }
    take('Release', worker, during);
  }
  return steps;
}

function filesOf(steps: Step[], { hosts, skew, layout }: Run): Record<string, string[]> {
  const written = (some: Step[]) =>
    some.map((step) => lineOf(step, hosts[WORKERS.indexOf(step.worker)] as Host, skew));
  const [a = [], b = [], c = []] = WORKERS.map((name) =>
    written(steps.filter(({ worker }) => worker === name)),
  );
  return {
    each: { a, b, c },
    rotated: { a: a.slice(1), 'a.1': a.slice(0, 1), b, c },
    joined: { all: [...c, ...a, ...b] },
    mixed: { all: written(steps) },
    'two joined': { ab: [...b, ...a], c },
  }[layout];
}

/**
 * Whether some order is right in which no step overtakes one that is older by more than `slack`.
 */
function isExcused(left: Step[], slack: (step: Step) => number, holder?: string): boolean {
  return (
    left.length === 0 ||
    left.some((step, n) => {
      const overtakes = (other: Step) =>
        other.worker === step.worker || step.at - other.at > slack(step) + slack(other);
      if (left.slice(0, n).some(overtakes)) return false;
      const isAcquire = step.action === 'Acquire';
      if (holder !== (isAcquire ? undefined : step.worker)) return false;
      return isExcused(left.toSpliced(n, 1), slack, isAcquire ? step.worker : undefined);
    })
  );
}

it('a wrong run passes only within the stated skew and precision, and a right run is no bug', () => {
  const outcomes = new Set<string>();
  const property = fc.property(run, (given) => {
    const { hosts, skew, layout, server, namesZones, intrusion } = given;
    const steps = stepsOf(given);
    const logs = Object.entries(filesOf(steps, given)).map(([name, lines]) => ({ name, lines }));
    const matchesFiles = layout === 'each' || server !== undefined;
    const local = WORKERS.flatMap((name, n) => {
      const { form, zone } = hosts[n] as Host;
      const isUsed = steps.some(({ worker }) => worker === name);
      return form.startsWith('local') && isUsed ? [[name, zone] as const] : [];
    });
    const zone = namesZones && matchesFiles && local.length > 0 ? new Map(local) : undefined;
    const isDeclared = matchesFiles && (local.length === 0 || zone !== undefined);

    let result: ReturnType<OrdinaryLog['run']>;
    try {
      result = new OrdinaryLog(files, logs, 0, { merge: true, skew, server, zone }).run();
    } catch (error) {
      // Two files of one server may have only lines with the same time.
      const isTie = layout === 'rotated' && String(error).includes('join these files');
      expect({ isDeclared: isDeclared && !isTie, error: String(error) }).toEqual({
        isDeclared: false,
        error: expect.stringMatching(/--server|join these files/),
      });
      return void outcomes.add('refused');
    }
    const { verdict, message, streams = [] } = result;
    outcomes.add(`${intrusion === null ? 'right' : 'wrong'} ${verdict}`);
    if (verdict === 'incomplete') {
      expect(isDeclared).toBe(false);
      return void expect(message).toMatch(/--(zone|server)\b/);
    }

    // Without --server, a file is taken to have its steps in order.
    const isFileOrderWrong = !matchesFiles && layout.includes('joined');
    // In a shared file, a coarse clock looks like a fine one that drops its zeros.
    const precision = Math.max(
      ...streams.map(({ clock }) => clock?.precision ?? 0),
      ...hosts.map(({ digits }) => 10 ** (3 - digits)),
    );
    const slackOf = ({ worker }: Step): number => {
      const own = streams.filter(({ name }) => name.split(' ')[0] === worker);
      const stated = matchesFiles
        ? Math.max(...own.map((s) => s.clock?.precision ?? 0))
        : precision;
      return 1000 * (skew + stated);
    };
    if (intrusion === null && !isFileOrderWrong) expect(verdict).toBe('explained');
    if (intrusion !== null && verdict === 'explained') expect(isExcused(steps, slackOf)).toBe(true);
  });
  fc.assert(property, { numRuns: 500 });
  expect([...outcomes]).toEqual(
    expect.arrayContaining([
      'refused',
      'right explained',
      'right incomplete',
      'wrong explained',
      'wrong incomplete',
      'wrong unexplained',
    ]),
  );
});
