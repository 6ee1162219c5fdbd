/**
 * Recognizes states that are wrong in any consensus system. Some of our properties are stricter
 * than a real system needs, so a violation alone does not show that system's bug.
 */
import type { View } from '../../../conformance/explorer/api/types.ts';
import { holds, isSame, leads } from '../../../conformance/explorer/failures/moment.ts';

export function harmIn({ scene }: View): string | undefined {
  const servers = scene?.servers ?? [];
  const decided = scene?.decided?.entries ?? [];
  const leaders = servers.filter(leads);
  if (new Set(leaders.map(({ term }) => term)).size < leaders.length)
    return 'two leaders in one term';
  if (
    servers.some(({ log }) =>
      log.some((own) => own.committed && !decided.some((entry) => isSame(own, entry))),
    )
  )
    return 'a server treats an uncommitted entry as committed';
  for (const entry of decided) {
    const lacking = servers.filter((server) => !holds(server, entry));
    if (lacking.some((server) => leads(server) && (server.term ?? 0) > (entry.committedIn ?? 0)))
      return 'a later leader lacks a committed entry';
    if (
      servers.every(
        ({ voters = [] }) =>
          2 * lacking.filter(({ name }) => voters.includes(name)).length > voters.length,
      )
    )
      return 'a majority lacks a committed entry';
  }
  return undefined;
}
