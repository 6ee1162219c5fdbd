/** Explains configurations that are made, sent or counted wrongly. A configuration is a server's list of members. */
import { listOf } from '../../support/index.ts';
import type { Value } from '../api/types.ts';
import { without } from '../api/voters.ts';
import { namesOf } from '../scenes/quorum.ts';
import { at, itemsOf, textOf } from '../scenes/table.ts';
import { about, type Explain, type Finding, firstOf, isArbiter, leads, type Moment, mark, ofStep } from './moment.ts';
import { count, field, messages, ofServer, read, roleOf } from './state.ts';

const configOf = (moment: Moment | undefined, name: string): Value | undefined => read(moment, 'config', name);

const idOf = (config: Value | undefined): string => `version ${field(config, 'version')} of term ${field(config, 'term')}`;

const isNewer = (a: Value | undefined, b: Value | undefined): boolean =>
  (count(a, 'term') - count(b, 'term') || count(a, 'version') - count(b, 'version')) > 0;

function changeNote(now: Moment, name: string): string {
  const [was, is] = [now.before(), now].map((moment) => configOf(moment, name));
  const part = field(was, 'term') === field(is, 'term') ? 'version' : 'term';
  return `the ${part} of its member list went from ${field(was, part)} to ${field(is, part)}`;
}

export const configFell: Explain = ofStep((_, { name }, now) => {
  if (!isNewer(configOf(now.before(), name), configOf(now, name))) return undefined;
  const detail =
    'Member lists are ranked by term and version. The rank must never fall, even in a crash, or an outdated list can replace a newer one.';
  return about(name, `${name} went back to an older member list`, detail, changeNote(now, name));
});

export const configFromNowhere: Explain = ofStep((was, { name }, now) => {
  const config = textOf(configOf(now, name));
  if (leads(was) || config === textOf(configOf(now.before(), name))) return undefined;
  if (messages(now, { type: 'ConfigRequest', to: name, config }).length > 0) return undefined;
  const detail = 'Only the primary may change the member list or its term, because the list with the highest term replaces all others.';
  return about(name, `${name} changed its member list by itself, although it is only ${roleOf(was)}`, detail, changeNote(now, name));
});

export const primaryTookConfig: Explain = ofStep((was, is, now) => {
  const { name } = is;
  const config = configOf(now, name);
  const maker = now.scene.servers.find((other) => other.name !== name && textOf(configOf(now, other.name)) === textOf(config));
  if (!leads(was) || !leads(is) || maker === undefined || count(config, 'term') === is.term) return undefined;
  const detail =
    'A member list of a later term shows that there is a newer primary. The old primary must step down before it adopts that list.';
  return about(name, `${name} adopted the member list of ${maker.name} without stepping down`, detail, changeNote(now, name));
});

export const twoConfigsWithOneId: Explain = ofServer((a, now) =>
  firstOf(now.scene.servers, (b): Finding | undefined => {
    const [first, second] = [configOf(now, a.name), configOf(now, b.name)];
    if (idOf(first) !== idOf(second) || textOf(first) === textOf(second)) return undefined;
    return {
      sentence: `${a.name} and ${b.name} have different member lists with the same version`,
      detail: 'Each change must raise the version, or a server cannot tell which list is newer.',
      servers: [a.name, b.name],
      notes: [a, b].map(({ name }) => ({ server: name, text: `its list has version ${field(first, 'version')}` })),
    };
  }),
);

export const configNotConfirmed: Explain = ofServer(({ name }, now) => {
  const id = idOf(configOf(now, name));
  const hasConfirmed = (from: string): boolean =>
    messages(now, { type: 'ConfigResponse', to: name, from }).some((m) => idOf(at(m, 'config')) === id);
  const other = namesOf(read(now, 'heldBy', name)).find((one) => one !== name && !hasConfirmed(one));
  if (other === undefined) return undefined;
  return {
    sentence: `${name} believes that ${other} has its newest member list, but ${other} never confirmed that`,
    detail: 'A primary may only change the members again once a majority really has the current list.',
    servers: [name, other],
    notes: [
      { server: name, text: `has the newest list, and counts ${other} as having it` },
      { server: other, text: idOf(configOf(now, other)) === id ? 'has not confirmed it' : 'still has an older list' },
    ],
  };
});

export const firstConfigSent: Explain = (now) =>
  firstOf(messages(now, { type: 'ConfigRequest' }), (m) => {
    const [from, to] = [field(m, 'from'), field(m, 'to')];
    if (idOf(at(m, 'config')) !== 'version 1 of term 0') return undefined;
    const detail = 'Every server starts with that list. A sanity check of the specification forbids sending it.';
    const sentence = `${from} sent ${to} a useless message: the initial member list`;
    return about(from, sentence, detail, 'must send a member list only after it has changed');
  });

export const formerMemberMayStand: Explain = ofServer(({ name, voters }, now) => {
  const [other] = without(namesOf(read(now, 'candidates', name)), voters ?? []);
  if (voters === undefined || other === undefined) return undefined;
  const who = other === name ? 'itself' : other;
  const note = `its members are ${listOf(voters)}, but its list of possible primaries still has ${other}`;
  const sentence = `${name} lists ${who} as a possible primary, although ${other} is no longer a member`;
  return about(name, sentence, 'Only members may be listed, or a removed server could become primary.', note);
});

export const arbiterHoldsData: Explain = ofServer(({ name, log }, now) => {
  if (!isArbiter(now, name) || log.length === 0) return undefined;
  const detail = 'An arbiter only votes. It must never store entries.';
  const entries = log.map((entry) => mark(name, entry));
  return about(name, `The arbiter ${name} stored an entry`, detail, 'must have an empty log', entries);
});

/** Raft adds a server as a learner, which has no vote, before it makes it a voter. */
export const voterWasNoLearner: Explain = ofStep((was, is, now) => {
  const holders = [read(now.before(), 'snapshot', is.name), ...itemsOf(read(now.before(), 'log', is.name))];
  const learners = namesOf(at(holders.flatMap((holder) => at(holder, 'config') ?? []).at(-1), 'learners'));
  const [other] = without(is.voters ?? [], [...(was.voters ?? []), ...learners]);
  const entry = is.log.at(-1);
  if (!leads(was) || was.voters === undefined || other === undefined || entry === undefined) return undefined;
  const detail = 'A new server must first join as a non-voter and catch up. Otherwise every commit may have to wait for it.';
  const sentence = `${is.name} made the new server ${other} a voter without letting it catch up first`;
  return about(is.name, sentence, detail, `made two changes in one entry: it added ${other}, and made it a voter`, [mark(is.name, entry)]);
});

export const versionSkipped: Explain = ofStep((_, { name }, now) => {
  const [from = 0, to = 0] = [now.before(), now].map((moment) => count(configOf(moment, name), 'version'));
  // A server that receives a list may skip versions, so the jump must be new to all servers.
  const newest = Math.max(...now.scene.servers.map((other) => count(configOf(now.before(), other.name), 'version')));
  if (to <= newest + 1) return undefined;
  const detail = 'This is a sanity check: the version counts the changes, so one step may raise it only by 1.';
  const sentence = `${name} raised the version of the member list from ${from} to ${to} in one step`;
  return about(name, sentence, detail, `skipped version ${to - 1}`);
});
