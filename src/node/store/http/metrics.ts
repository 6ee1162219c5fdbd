import type { Role } from '../../../replica/contract/runnable.ts';
import type { GroupStatus, SnapshotStatus, Status } from '../../server/contract/server.ts';
import { BOUNDS, type Latencies } from '../../server/monitoring/histogram.ts';
import type { NodeOverview } from './overview.ts';

/** A server's metrics for Prometheus. */

/**
 * The content type of Prometheus's text format
 * (https://prometheus.io/docs/instrumenting/exposition_formats).
 */
export const METRICS_TYPE = 'text/plain; version=0.0.4; charset=utf-8';

type Labels = Readonly<Record<string, string | number>>;
type Sample = readonly [labels: Labels, value: number];

const ROLES: readonly Role[] = ['leader', 'candidate', 'follower', 'learner'];

function labelled(name: string, labels: Labels, value: number): string {
  const pairs = Object.entries(labels).map(([label, text]) => {
    const escaped = String(text)
      .replaceAll('\\', '\\\\')
      .replaceAll('"', '\\"')
      .replaceAll('\n', '\\n');
    return `${label}="${escaped}"`;
  });
  return `${name}${pairs.length === 0 ? '' : `{${pairs.join(',')}}`} ${value}\n`;
}

function family(
  name: string,
  type: 'counter' | 'gauge',
  help: string,
  samples: readonly Sample[],
): string {
  const lines = samples.map(([labels, value]) => labelled(name, labels, value));
  return `# HELP ${name} ${help}\n# TYPE ${name} ${type}\n${lines.join('')}`;
}

function single(name: string, type: 'counter' | 'gauge', help: string, value: number): string {
  return family(name, type, help, [[{}, value]]);
}

function histogram(name: string, help: string, { counts, sum }: Latencies): string {
  let seen = 0;
  const buckets = counts.map((count, n) => {
    seen += count;
    return labelled(`${name}_bucket`, { le: BOUNDS[n] ?? '+Inf' }, seen);
  });
  return `# HELP ${name} ${help}\n# TYPE ${name} histogram\n${buckets.join('')}${name}_sum ${sum}\n${name}_count ${seen}\n`;
}

function perGroup<G extends GroupStatus>(
  groups: readonly G[],
  name: string,
  type: 'counter' | 'gauge',
  help: string,
  value: (g: G) => number,
): string {
  const samples = groups.map((g): Sample => [{ group: g.group }, value(g)]);
  return family(`lockstep_group_${name}`, type, help, samples);
}

function ofGroups(groups: readonly GroupStatus[]): readonly string[] {
  const each = (
    name: string,
    type: 'counter' | 'gauge',
    help: string,
    value: (g: GroupStatus) => number,
  ): string => perGroup(groups, name, type, help, value);
  const roles = groups.flatMap((g) =>
    ROLES.map((role): Sample => [{ group: g.group, role }, g.role === role ? 1 : 0]),
  );
  const sources = groups.flatMap(({ group, syncSource: source }): Sample[] =>
    source === undefined ? [] : [[{ group, source }, 1]],
  );
  return [
    family(
      'lockstep_group_role',
      'gauge',
      'The role of this server in the group: 1 for its current role.',
      roles,
    ),
    family(
      'lockstep_group_sync_source',
      'gauge',
      'In pull-based Raft, the server from which this server pulls entries.',
      sources,
    ),
    each('has_leader', 'gauge', 'Whether this server knows who leads the group.', (g) =>
      g.leader === undefined ? 0 : 1,
    ),
    each('term', 'gauge', 'The term or ballot of this server.', (g) => g.term),
    each(
      'commit_index',
      'gauge',
      'The index up to which this server knows the log to be committed.',
      (g) => g.commit,
    ),
    each(
      'applied_index',
      'gauge',
      'The index up to which the log is applied to the state machine.',
      (g) => g.applied,
    ),
    each(
      'last_index',
      'gauge',
      'The index of the last entry in the log of this server.',
      (g) => g.last,
    ),
    each(
      'log_entries',
      'gauge',
      'Entries (batches of commands) in the log of this server.',
      (g) => g.last - g.first + 1,
    ),
    each('commands_total', 'counter', 'Commands applied to the state machine.', (g) => g.commands),
    each('sessions', 'gauge', 'Sessions of clients in the state machine.', (g) => g.sessions),
  ];
}

/** The metrics of a server's status and its process, as text. */
export function metricsOf(status: Status, latencies: Latencies | undefined): string {
  const { self, protocol, groups, turns, writes, sent, received, dropped } = status;
  const { user, system } = process.cpuUsage();
  const all = [
    family('lockstep_node_info', 'gauge', 'The name of this server and its protocol.', [
      [{ node: self, protocol }, 1],
    ]),
    ...ofGroups(groups),
    single(
      'lockstep_turns_total',
      'counter',
      'Turns, each of which handles all events that have arrived.',
      turns,
    ),
    single(
      'lockstep_disk_writes_total',
      'counter',
      'Writes to the disk, each synchronous.',
      writes,
    ),
    single('lockstep_messages_sent_total', 'counter', 'Messages sent to other servers.', sent),
    single(
      'lockstep_messages_received_total',
      'counter',
      'Messages received from other servers.',
      received,
    ),
    single('lockstep_messages_dropped_total', 'counter', 'Invalid messages.', dropped),
    latencies &&
      histogram(
        'lockstep_operation_seconds',
        'Duration of client operations at this server.',
        latencies,
      ),
    single(
      'process_cpu_seconds_total',
      'counter',
      'Processor time of this process, in seconds.',
      (user + system) / 1e6,
    ),
    single(
      'process_resident_memory_bytes',
      'gauge',
      'Memory of this process, in bytes.',
      process.memoryUsage.rss(),
    ),
    single(
      'process_start_time_seconds',
      'gauge',
      'Start time of this process, in seconds since 1970.',
      performance.timeOrigin / 1000,
    ),
  ];
  return all.filter((text) => text !== undefined).join('');
}

function ofLeadersAndLag({ groups }: NodeOverview): readonly string[] {
  const led = groups.flatMap(({ group, leadership: { leader, since, cause } }): Sample[] =>
    leader === undefined ? [] : [[{ group, leader, cause }, since / 1000]],
  );
  const lag = (unit: 'entries' | 'seconds'): readonly Sample[] =>
    groups.flatMap(({ group, lag }) =>
      lag.map((one): Sample => [{ group, member: one.server }, one[unit]]),
    );
  return [
    family(
      'lockstep_group_leader_since_seconds',
      'gauge',
      'Who leads and why. The value is the start, in seconds since 1970.',
      led,
    ),
    perGroup(
      groups,
      'leader_changes_total',
      'counter',
      'Leaders that this server has seen.',
      (g) => g.leaderChanges,
    ),
    perGroup(
      groups,
      'rolled_back',
      'gauge',
      'Whether this server may not vote, because its data directory is an old copy.',
      ({ recovery }) => Number(recovery !== undefined && recovery.state !== 'checking'),
    ),
    family(
      'lockstep_member_lag_entries',
      'gauge',
      'Committed entries that the server has not applied.',
      lag('entries'),
    ),
    family(
      'lockstep_member_lag_seconds',
      'gauge',
      'The age of the oldest committed entry that the server has not applied.',
      lag('seconds'),
    ),
  ];
}

function ofSnapshots({ groups }: NodeOverview): readonly string[] {
  const each = (name: string, help: string, value: (snapshot: SnapshotStatus) => number): string =>
    perGroup(groups, `snapshot_${name}`, 'gauge', help, ({ snapshot }) =>
      snapshot === undefined ? 0 : value(snapshot),
    );
  return [
    each('index', 'The index of the last entry in the snapshot.', (s) => s.index),
    each('bytes', 'The size of the snapshot on the disk.', (s) => s.bytes),
    each('loading', 'Whether this server is loading a snapshot.', (s) => Number(s.isLoading)),
    each('failing', 'Whether this server cannot save its state.', (s) =>
      Number(s.failure !== undefined),
    ),
    each(
      'incoming_bytes',
      'The size of the snapshot that this server is receiving, or 0.',
      (s) => s.receiving?.total ?? 0,
    ),
    each(
      'received_bytes',
      'The part of the incoming snapshot that this server has.',
      (s) => s.receiving?.bytes ?? 0,
    ),
  ];
}

function ofResources({
  groups,
  peers,
  clocks,
  limits,
  bytes,
  disk,
  eventLoop,
  isStopping,
}: NodeOverview): readonly string[] {
  const gauge = (name: string, help: string, value: number | undefined): string =>
    value === undefined ? '' : single(`lockstep_${name}`, 'gauge', help, value);
  const perLimit = (field: 'used' | 'max' | 'refusals'): readonly Sample[] =>
    limits.flatMap(({ name, [field]: value }): Sample[] =>
      value === undefined ? [] : [[{ limit: name }, value]],
    );
  const connections = peers.map(
    ({ server, isConnected }): Sample => [{ peer: server }, Number(isConnected)],
  );
  return [
    gauge('stopping', 'Whether a planned stop has begun.', Number(isStopping)),
    family(
      'lockstep_peer_connected',
      'gauge',
      'Whether this server is connected to another server.',
      connections,
    ),
    family(
      'lockstep_member_clock_ahead_seconds',
      'gauge',
      "How far the server's clock is ahead of the cluster's date, or 0 if they agree.",
      clocks.map(({ server, secondsAhead }): Sample => [{ member: server }, secondsAhead]),
    ),
    perGroup(groups, 'keys', 'gauge', 'Keys in the state of this server.', (g) => g.keys),
    gauge('folder_bytes', 'The size of the data directory.', bytes?.folder),
    gauge('log_bytes', 'The size of the log files, including preallocated space.', bytes?.log),
    gauge(
      'disk_free_bytes',
      'Free space on the file system of the data directory.',
      bytes?.diskFree,
    ),
    gauge(
      'disk_size_bytes',
      'The size of the file system of the data directory.',
      bytes?.diskTotal,
    ),
    gauge(
      'disk_nearly_full',
      'Whether the free space is below the reserve that this server needs.',
      Number(disk.isNearlyFull),
    ),
    gauge('disk_slow', 'Whether a recent write to the log was slow.', Number(disk.isSlow)),
    histogram('lockstep_disk_write_seconds', 'Duration of writes to the log.', disk.writes),
    family('lockstep_limit_used', 'gauge', 'The current use of a limit.', perLimit('used')),
    family('lockstep_limit_max', 'gauge', 'The value of a limit.', perLimit('max')),
    family(
      'lockstep_limit_refusals_total',
      'counter',
      'Clients that a limit has turned away.',
      perLimit('refusals'),
    ),
    histogram('lockstep_event_loop_delay_seconds', 'How late a timer of 10 ms fires.', eventLoop),
    gauge(
      'event_loop_delay_max_seconds',
      'The longest delay of the event loop since the start.',
      eventLoop.max,
    ),
  ];
}

/** The metrics that need the monitor's measurements, as text. */
export function monitorMetricsOf(overview: NodeOverview): string {
  return [...ofLeadersAndLag(overview), ...ofSnapshots(overview), ...ofResources(overview)].join(
    '',
  );
}
