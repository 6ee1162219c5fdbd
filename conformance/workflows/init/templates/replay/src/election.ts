/** The actions of spec/Election.tla. Each returns `undefined` if it is not enabled. */
export interface Election {
  readonly servers: readonly string[];
  readonly votedFor: Readonly<Record<string, string>>;
  readonly leaders: readonly string[];
}

export function Vote(e: Election, server: string, candidate: string): Election | undefined {
  if (e.votedFor[server] !== undefined) return undefined;
  return { ...e, votedFor: { ...e.votedFor, [server]: candidate } };
}

export function Win(e: Election, candidate: string): Election | undefined {
  if (e.leaders.includes(candidate)) return undefined;
  const votes = e.servers.filter((server) => e.votedFor[server] === candidate);
  if (2 * votes.length <= e.servers.length) return undefined;
  return { ...e, leaders: [...e.leaders, candidate] };
}
