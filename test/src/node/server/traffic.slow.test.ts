/** Servers with their default settings on slow links and slow disks, in virtual time. */
import { describe, expect, it } from 'vitest';
import { PROTOCOLS } from '../../../../src/replica/protocols/index.ts';
import { Servers } from './linked-servers.ts';

describe.each(PROTOCOLS)('%s', (protocol) => {
  it('sends the large commands of five servers once, and keeps its leader', () => {
    const servers = new Servers(protocol, { names: 'abcde' });
    const { roles } = servers;
    servers.write(1_000_000, ...'abcde');
    expect(Math.max(...Object.values(servers.received))).toBeLessThan(5_500_000);
    expect(servers.received[roles.leader]).toBeLessThan(4_500_000);
    expect(servers.roles).toEqual(roles);
  });

  it('forwards a command once over a fast link, although it waits for a slow majority', () => {
    const servers = new Servers(protocol, { names: 'abcde' });
    const { leader, follower } = servers.roles;
    servers.speedUp(follower);
    servers.write(4_000_000, follower);
    expect(servers.received[leader]).toBeLessThan(4_400_000);
  });

  it('forwards a small command once, although it waits behind a large one', () => {
    const servers = new Servers(protocol, { names: 'abcde' });
    const { leader, follower } = servers.roles;
    servers.speedUp(follower);
    servers.machines.process(leader)?.server.enqueue('x'.repeat(4_000_000), () => {});
    servers.machines.run(500);
    servers.forwarded = 0;
    expect(servers.write(10, follower)).toBeGreaterThan(2000);
    expect(servers.forwarded).toBe(1);
  });

  it('replaces a leader whose own links carry only half of the load', () => {
    const servers = new Servers(protocol);
    const { leader, follower } = servers.roles;
    servers.machines.network.speed = (from) => (from === leader ? 0.1 : 100);
    servers.offer(40, 250_000, follower);
    expect(servers.write(1, follower)).toBeLessThan(200);
    expect(servers.roles.leader).not.toBe(leader);
  });

  it('keeps a leader whose commits are late because the disks are busy', () => {
    const servers = new Servers(protocol, { batchSize: 1 });
    const { roles } = servers;
    servers.machines.latency = [300, 400];
    // With one command in each batch, this backlog lasts for more than ten election timeouts.
    for (let n = 0; n < 200; n++)
      servers.machines.process(roles.leader)?.server.enqueue(`${n}`.padEnd(2000), () => {});
    servers.machines.run(15_000);
    expect(servers.group(roles.leader)?.machine.value().length).toBeLessThan(200);
    expect(servers.roles).toEqual(roles);
  });

  it('counts the time that commands wait for their batch', () => {
    const servers = new Servers(protocol, { batchSize: 1, pipeline: 1 });
    const { leader } = servers.roles;
    // Each batch takes only 1.6 s from its proposal to its commit.
    servers.machines.network.speed = (from) => (from === leader ? 0.1 : 100);
    servers.offer(20, 200_000, leader);
    expect(servers.roles.leader).not.toBe(leader);
  });

  it('postpones a snapshot until a lone slow follower has the entries', () => {
    const servers = new Servers(protocol, { snapshotSize: 2_000_000 });
    const { leader, follower } = servers.roles;
    servers.speedUp(follower);
    for (let n = 0; n < 17; n++) {
      servers.write(500_000, leader);
      servers.machines.run(60);
    }
    expect(servers.group(leader)?.snapshots.status().index).toBe(0);
    servers.machines.run(10_000);
    for (const name of 'abc') expect(servers.group(name)?.machine.value()).toHaveLength(20);
    expect(Math.max(...Object.values(servers.received))).toBeLessThan(9_000_000);
    // Every offer carries the manifest, so it must not contain the commands that arrived during the
    // wait.
    expect(servers.group(leader)?.replica.machineAt()?.machine[0]?.length).toBeLessThan(10_000);
  });

  it('limits the log although a follower stays slow', () => {
    const servers = new Servers(protocol, { snapshotSize: 400_000 });
    const { leader, follower } = servers.roles;
    servers.speedUp(follower);
    for (let n = 0; n < 30; n++) {
      servers.write(200_000, leader);
      servers.machines.run(60);
      const { first = 0, last = Infinity } = servers.group(leader)?.loop.view ?? {};
      expect(last - first).toBeLessThan(20);
    }
  });

  it('elects a leader if all servers restart just after a large command', () => {
    const servers = new Servers(protocol);
    servers.write(3_000_000, servers.roles.leader);
    servers.restartAll();
    expect(servers.write(1, 'a')).toBeLessThan(8000);
  });

  it('sends a snapshot without the commands that it includes', () => {
    const servers = new Servers(protocol, { snapshotSize: 400_000 });
    const { leader, follower } = servers.roles;
    servers.machines.crash(follower);
    for (let n = 0; n < 8; n++) servers.write(100_000, leader);
    servers.machines.run(3000);
    servers.received = {};
    servers.machines.boot(follower);
    servers.machines.run(6000);
    expect(servers.group(follower)?.machine.value()).toHaveLength(11);
    expect(servers.received[follower]).toBeLessThan(1.5 * 800_000);
  });

  it('elects a leader although each write takes about an election timeout', () => {
    // A single run takes between 7 and over 30 seconds, depending on its seed.
    const times = Array.from({ length: 10 }, (_, n) => {
      const servers = new Servers(protocol, { seed: n + 1 });
      servers.machines.latency = [100, 1400];
      servers.restartAll();
      return servers.write(1, 'a');
    });
    expect(times.reduce((a, b) => a + b) / times.length).toBeLessThan(18_000);
  });
});

it('a MultiPaxos server does not stay leader while it loads the snapshot that it got as a candidate', () => {
  const servers = new Servers('multi-paxos', { snapshotSize: 8000 });
  const { leader, follower } = servers.roles;
  servers.machines.crash(follower);
  for (let n = 0; n < 40; n++) servers.write(2000, leader);
  servers.loading = 1000;
  // The others load their own snapshots, so the server that is behind runs first.
  servers.restartAll();
  let ticksAsLeader = 0;
  for (let n = 0; n < 50; n++) {
    servers.machines.run(100);
    if (servers.roles.leader === follower && servers.group(follower)?.snapshots.isLoading)
      ticksAsLeader += 1;
  }
  expect(servers.group(follower)?.snapshots.status().index).toBeGreaterThan(0);
  expect(ticksAsLeader).toBeLessThan(3);
});
