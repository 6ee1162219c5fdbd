/** Sessions of clients: the features and settings that the default models must cover. */
import { clientBinding, clientConfig } from '../../../conformance/bindings/client/binding.ts';
import type { Features } from './coverage.ts';

export const clientFeatures: Features<ReturnType<typeof clientConfig>> = {
  title: 'sessions of clients',
  sources: [{ binding: clientBinding(), config: clientConfig }],
  features: {
    'second session': ({ bounds }) => Object.values(bounds.writes).filter((serials) => serials.length > 0).length > 1,
    'second server': ({ servers }) => servers.length > 1,
    'two operations at once': ({ window }) => window > 1,
    expiry: ({ time }) => time.length > 1,
    renewal: ({ time, timeout }) => time.length > 1 && timeout > 1,
    retries: ({ retries }) => retries,
    'the state machine looks': ({ filters }) => filters,
    'the leader looks': ({ refuses }) => refuses,
    reads: ({ bounds }) => Object.values(bounds.reads).some((serials) => serials.length > 0),
    'new leader': ({ bounds }) => bounds.electable.length > 0,
    'restart of a server': ({ bounds }) => bounds.crashable.length > 0,
    'restart of a client': ({ forgetful }) => forgetful.length > 0,
  },
  apart: {
    'second session, second server': 'InstallSnapshot copies the whole machine, with however many sessions',
    'second session, two operations at once': 'SendCommand counts what its own client has outstanding',
    'second session, reads': 'a read is in no session',
    'second session, new leader': 'Elect changes who leads and what is not committed, and no session',
    'second session, restart of a server': 'RestartServer empties the whole machine, with however many sessions',
    'second session, restart of a client': 'RestartClient forgets what that client alone knows, and no machine hears of it',
  },
};
