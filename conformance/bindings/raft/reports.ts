/** Public reports of bugs that the mutants of Raft reproduce. */
import type { BugReport } from '../../mutation/index.ts';

export const xraft33: BugReport = {
  id: 'xraft-33',
  label: 'Xraft issue 33',
  url: 'https://github.com/xnnyygn/xraft/issues/33',
  title: 'Xraft counted votes from an earlier term',
  summary:
    'A candidate did not check the term of a vote. A late vote from its previous election could make it a second leader of the same term.',
};

export const ccf8094: BugReport = {
  id: 'ccf-8094',
  label: 'CCF pull request 8094',
  url: 'https://github.com/microsoft/CCF/pull/8094',
  title: 'CCF let a server vote twice in one term',
  summary:
    'A server erased its vote when it stepped down within a term. It could then vote for another candidate, so that both won the election.',
};

export const logCabin44: BugReport = {
  id: 'logcabin-44',
  label: 'LogCabin issue 44',
  url: 'https://github.com/logcabin/logcabin/issues/44',
  title: 'LogCabin committed entries of earlier terms too soon',
  summary:
    'A leader committed an entry as soon as a majority stored it, even if they stored no entry of its own term. A later leader could still overwrite that entry.',
};

export const pySyncObj169: BugReport = {
  id: 'pysyncobj-169',
  label: 'PySyncObj issue 169',
  url: 'https://github.com/bakwc/PySyncObj/issues/169',
  title: 'PySyncObj committed entries without checking their term',
  summary:
    'A leader only counted the servers that stored an entry. That is not enough for an entry of an earlier term, as Figure 8 of the Raft paper shows.',
};

export const ccf5674: BugReport = {
  id: 'ccf-5674',
  label: 'CCF issue 5674',
  url: 'https://github.com/microsoft/CCF/issues/5674',
  title: 'CCF could lose a committed entry of an earlier term',
  summary:
    "A leader committed entries of earlier terms by counting their copies. CCF's developers found the loss in their TLA+ specification, and reproduced it in the code.",
};

export const raftos26: BugReport = {
  id: 'raftos-26',
  label: 'raftos issue 26',
  url: 'https://github.com/zhebrak/raftos/issues/26',
  title: 'raftos erased log entries that had no conflict',
  summary:
    'A follower cut its log whenever a request started before the end of that log. A repeated request could therefore erase committed entries.',
};

export const ccf5991: BugReport = {
  id: 'ccf-5991',
  label: 'CCF pull request 5991',
  url: 'https://github.com/microsoft/CCF/pull/5991',
  title: 'CCF rolled back before it checked for a conflict',
  summary:
    'A stale rejection made the leader resend old entries. The follower rolled back its log without comparing them, and could drop committed entries.',
};

export const ccf6001: BugReport = {
  id: 'ccf-6001',
  label: 'CCF pull request 6001',
  url: 'https://github.com/microsoft/CCF/pull/6001',
  title: 'CCF acknowledged entries that it had not compared',
  summary:
    "A follower acknowledged its whole log, although the request covered only a part of it. The remaining entries could differ from the leader's.",
};

export const ccf5325: BugReport = {
  id: 'ccf-5325',
  label: 'CCF issue 5325',
  url: 'https://github.com/microsoft/CCF/issues/5325',
  title: 'CCF counted a rejection as an acknowledgement',
  summary:
    "A rejection contains a guess at where two logs match. The leader stored that guess as the follower's progress, and could commit entries that no majority had.",
};

export const ccf3723: BugReport = {
  id: 'ccf-3723',
  label: 'CCF pull request 3723',
  url: 'https://github.com/microsoft/CCF/pull/3723',
  title: "CCF let a stale rejection undo a leader's progress",
  summary:
    'While a leader searched for the last entry that it shared with a follower, a second rejection overwrote the result of the first. The two could get stuck.',
  difference:
    'Here the leader goes back to entries that the follower has acknowledged, which wastes messages but loses no data.',
};

export const singleServerChanges: BugReport = {
  id: 'raft-membership',
  label: 'raft-dev mailing list',
  url: 'https://groups.google.com/d/msg/raft-dev/t4xj6dJTP6E/d2D9LrWRza8J',
  title: "Raft's single-server membership changes could lose an entry",
  summary:
    'The Raft dissertation let a new leader change the membership before it had committed an entry of its term. Two leaders could then use majorities with no server in common.',
};
