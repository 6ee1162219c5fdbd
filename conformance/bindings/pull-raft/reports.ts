/** Public reports of bugs that the mutants of pull-based Raft reproduce. */
import type { BugReport } from '../../mutation/index.ts';

function ticket(
  number: number,
  text: Pick<BugReport, 'title' | 'summary' | 'difference'>,
): BugReport {
  return {
    id: `mongodb-${number}`,
    label: `SERVER-${number}`,
    url: `https://jira.mongodb.org/browse/SERVER-${number}`,
    ...text,
  };
}

export const server22136: BugReport = ticket(22136, {
  title: 'MongoDB sent progress reports without a term',
  summary:
    'A member that had voted for a new primary could still copy entries from the old one and report them. The old primary could then commit an entry that the new one lacked.',
});

export const server27123: BugReport = ticket(27123, {
  title: 'MongoDB took the commit point from any heartbeat',
  summary:
    'A member whose log had diverged accepted the commit point of another branch. Reads could then return entries that might still be rolled back.',
});

export const server39831: BugReport = ticket(39831, {
  title: "MongoDB moved a member's commit point beyond its log",
  summary:
    "A member adopted the commit point of its sync source, even if it had not copied the source's entries up to that point. In the run shown here, it then pulls a stale entry, which counts as committed.",
});

export const server27403: BugReport = ticket(27403, {
  title: 'MongoDB could roll back to an older log',
  summary:
    "A member rolled back when its log differed from its sync source's, even if the source's log was the older one.",
});

export const server54374: BugReport = ticket(54374, {
  title: 'MongoDB advanced the commit point during a rollback',
  summary:
    'A member accepted a newer commit point from a heartbeat while it was rolling back. The ticket reports a race with the storage engine.',
  difference:
    'Here the commit point comes from the sync source, and covers an entry that the member has yet to roll back.',
});
