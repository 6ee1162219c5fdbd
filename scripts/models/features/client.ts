/** Client sessions: the features and settings that the default models must cover. */
import { clientBinding, clientConfig } from '../../../conformance/bindings/client/binding.ts';
import type { ClientConfig, ClientModelConfig, SessionConfig } from '../../../src/client/index.ts';
import { list } from '../../../src/client/index.ts';
import type { Features } from './coverage.ts';

type Settings = ClientConfig & SessionConfig<unknown, unknown, unknown>;

export const clientFeatures: Features<ClientModelConfig, Settings> = {
  title: 'client sessions',
  // Running servers call the actions directly, so there is no separate binding for their events.
  sources: [{ binding: { ...clientBinding(), relation: 'refines' }, config: clientConfig }],
  features: {
    'second session': ({ bounds }) =>
      Object.values(bounds.writes).filter((serials) => serials.length > 0).length > 1,
    'second server': ({ servers }) => servers.length > 1,
    'two operations at once': ({ window }) => window > 1,
    'long log': ({ bounds }) => bounds.maxLog > 10,
    expiry: ({ time }) => time.length > 1,
    renewal: ({ time, timeout }) => time.length > 1 && timeout > 1,
    retries: ({ retries }) => retries,
    'the state machine filters': ({ filters }) => filters,
    'the leader filters': ({ refuses }) => refuses,
    reads: ({ bounds }) => Object.values(bounds.reads).some((serials) => serials.length > 0),
    'new leader': ({ bounds }) => bounds.electable.length > 0,
    'server restart': ({ bounds }) => bounds.crashable.length > 0,
    'client restart': ({ forgetful }) => forgetful.length > 0,
  },
  apart: {},
  settings: {
    fields: {
      window: true,
      retries: true,
      timeout: true,
      filters: true,
      machine: "it is the application's; the binding checks the arguments that it gets",
      bounds:
        'running servers have none; the binding checks that each step is the same without them',
    },
    servers: {
      'the server and the library': {
        window: 10_000,
        retries: true,
        timeout: 3_600_000,
        filters: true,
        machine: list,
      },
    },
  },
};
