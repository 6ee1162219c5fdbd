/** Describes the voting members of a scene. */
import type { ServerScene } from './types.ts';

/** Such as `The voting members are s1, s2, s3 (a majority is 2).` */
export function membersText(voters: readonly string[]): string {
  if (voters.length === 1) return `The only voting member is ${voters[0]}.`;
  return `The voting members are ${voters.join(', ')} (a majority is ${Math.floor(voters.length / 2) + 1}).`;
}

export function without(names: readonly string[], others: readonly string[]): readonly string[] {
  return names.filter((name) => !others.includes(name));
}

/** The voters on which all servers agree, if they do. */
export function commonVoters(servers: readonly ServerScene[]): readonly string[] | undefined {
  const voters = servers[0]?.voters;
  return servers.every((server) => server.voters?.join() === voters?.join()) ? voters : undefined;
}
