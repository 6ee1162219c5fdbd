/** The basic protocols, with each step checked as a server takes it. */
import * as pull from '../../../src/basic/pull-raft.ts';
import * as push from '../../../src/basic/raft.ts';
import type { Outcome, Protocol, Tagged } from '../../../src/core/index.ts';
import { asServer } from '../common/server/as-server.ts';
import { unchecked } from '../common/server/server.ts';

export interface Code<S, M, I> {
  Init(id: string, servers: readonly string[]): S;
  Restart(disk: S): S;
  Next(s: S, input: I): Outcome<S, M>;
}

/** The code as a `Protocol`, whose configuration is the list of servers. */
function protocolOf<S, M, I extends Tagged>(
  code: Code<S, M, I>,
): Protocol<readonly string[], S, I, M, S> {
  return {
    init: (servers, i) => code.Init(i, servers),
    step: (_, __, s, input) => code.Next(s, input),
    // Restart itself picks the fields that survive.
    durable: (s) => s,
    restart: (_, __, s) => code.Restart(s),
  };
}

/** The basic protocols have no configuration, and leave the encoding to their caller. */
function onServers<S extends { readonly id: string }, M extends object, I extends Tagged>(
  code: Code<S, M, I>,
): Code<S, M, I> {
  const none: readonly string[] = [];
  const checked = asServer<readonly string[], S, I, M, S>(protocolOf(code), {
    config: (servers) => servers,
    decode: unchecked,
    decodeDurable: unchecked,
  });
  return {
    Init: (id, servers) => checked.init(servers, id),
    Restart: (disk) => checked.restart(none, disk.id, disk),
    Next: (s, input) => checked.step(none, s.id, s, input),
  };
}

export const basicRaftOnServers: Code<push.State, push.Message, push.Input> = onServers<
  push.State,
  push.Message,
  push.Input
>(push);
export const basicPullRaftOnServers: Code<pull.State, pull.Message, pull.Input> = onServers<
  pull.State,
  pull.Message,
  pull.Input
>(pull);
