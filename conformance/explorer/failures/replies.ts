/** Explains failures of requests, replies and pending reads. */
import { namesOf } from '../scenes/quorum.ts';
import { itemsOf, numberOf } from '../scenes/table.ts';
import { about, type Explain, firstOf, leads, mark, ofStep, serverIn } from './moment.ts';
import { count, field, justSent, lastIndex, messages, ofServer, read } from './state.ts';

/** The reply to each kind of request, in words. */
const REPLIES: Readonly<Record<string, string>> = {
  RequestPreVote: 'a reply to a request for a pre-vote',
  RequestVote: 'a reply to a request for a vote',
  AppendEntries: 'a confirmation of entries',
  InstallSnapshot: 'a confirmation of a snapshot',
  PullEntries: 'a reply to a request for entries',
  Heartbeat: 'a reply to a heartbeat',
  Config: 'a confirmation of a member list',
};

export const replyWithoutRequest: Explain = ({ scene: { messages: all } }) =>
  firstOf(all, ({ type, from, to }) => {
    const kind = type.replace(/Response$/, '');
    const reply = kind === type ? undefined : REPLIES[kind];
    if (reply === undefined || all.some((m) => m.type === `${kind}Request` && m.from === to && m.to === from)) return undefined;
    const asker = all.find((m) => m.type === `${kind}Request` && m.to === from)?.from;
    const receiver = from === to ? 'itself' : to;
    const [sentence, detail] =
      asker === undefined
        ? [
            `${from} sent a reply although nobody had asked`,
            'A server may only reply to a request. Otherwise the receiver acts on an answer to nothing.',
          ]
        : [
            `${from} sent its reply to ${receiver}, but ${asker} had asked`,
            'A reply must go to the server that asked, or that server waits in vain.',
          ];
    return about(from, sentence, detail, `sent ${receiver} ${reply}`);
  });

export const messageToItself: Explain = ({ scene }) => {
  const message = scene.messages.find(({ from, to, type }) => from === to && /^(1b|2b|HeartbeatReply|ConfigRequest)$/.test(type));
  if (message === undefined) return undefined;
  const { from } = message;
  const detail = 'A server handles its own part directly, so a message to itself is a mistake in its addressing.';
  return about(from, `${from} sent a message to itself`, detail, 'is both the sender and the receiver of its last message');
};

export const voteNotGiven: Explain = ofServer(({ name, term, role }, now) => {
  const { era } = now.scene;
  const [variable, noun] = era === 'term' ? ['votesGranted', 'vote'] : ['promised', 'promise'];
  const type = role === 'PreCandidate' ? 'RequestPreVoteResponse' : 'RequestVoteResponse';
  const reply = era === 'term' ? { type, to: name, term, voteGranted: 'TRUE' } : { type: '1b', bal: term };
  const isDryRun = role === 'DryRunCandidate';
  const given = (from: string): readonly boolean[] => messages(now, { ...reply, from }).map((m) => field(m, 'dryRun') === 'TRUE');
  const other = namesOf(read(now, variable, name)).find((from) => from !== name && !given(from).includes(isDryRun));
  if (other === undefined) return undefined;
  const truth = given(other).length > 0 && !isDryRun ? 'gave it only in a dry run' : `gave it no such ${noun} in ${era} ${term}`;
  const sentence = `${name} counts a ${noun} that ${other} never gave it in ${era} ${term}`;
  const detail = `A candidate may only count the ${noun}s for its current election.`;
  return about(name, sentence, detail, `counts the ${noun} of ${other}, but ${other} ${truth}`);
});

export const oldPromiseKept: Explain = ofServer(({ name, term }, now) => {
  const promise = itemsOf(read(now, 'promises', name)).find((m) => count(m, 'bal') !== term);
  if (promise === undefined) return undefined;
  const [from, ballot] = [field(promise, 'acc'), field(promise, 'bal')];
  const sentence = `${name} counts a promise for ballot ${ballot} towards ballot ${term}`;
  return about(name, sentence, 'A promise holds only for its own ballot.', `counts ${from}, whose promise was for ballot ${ballot}`);
});

export const nextIndexFell: Explain = ofStep((was, is, now) =>
  firstOf(leads(was) && leads(is) ? now.scene.servers : [], ({ name: follower }) => {
    const [from = 0, to = 0] = [now.before(), now].map((moment) => numberOf(read(moment, 'nextIndex', is.name, follower)));
    if (to >= from) return undefined;
    const sentence = `${is.name} went back to resend index ${to} to ${follower}, although ${follower} did not reject its latest request`;
    const note = `had sent ${follower} everything up to index ${from - 1}, but starts again at index ${to}`;
    return {
      ...about(
        is.name,
        sentence,
        'A leader may go back only if the follower rejected its latest request. Otherwise it resends entries for nothing.',
        note,
      ),
      pointers: [{ server: follower, index: to, text: `${is.name} sends this next` }],
    };
  }),
);

export const badHandOver: Explain = (now) =>
  firstOf([...justSent(now, 'TimeoutNowRequest'), ...justSent(now, 'StepUpRequest')], (m) => {
    const [from, to] = [serverIn(now, field(m, 'from') || field(m, 'leaderId')), serverIn(now, field(m, 'to'))];
    if (from === undefined || to === undefined) return undefined;
    const isVoter = from.voters?.includes(to.name) ?? true;
    if (isVoter && lastIndex(to) >= lastIndex(from)) return undefined;
    const sentence = `${from.name} hands over leadership to ${to.name}, ${isVoter ? 'whose log is behind' : 'which is not a voter'}`;
    return {
      sentence,
      detail: 'A successor must be a voter with the whole log, or it may lose the election.',
      servers: [from.name, to.name],
      notes: [
        { server: from.name, text: `${leads(from) ? '' : `led term ${from.term}, then stepped down and `}told ${to.name} to take over` },
        { server: to.name, text: isVoter ? `lacks the last entry of ${from.name}` : 'is not a voter' },
      ],
      entries: from.log.filter(({ index }) => index > lastIndex(to)).map((entry) => mark(to.name, entry, 'missing')),
    };
  });
