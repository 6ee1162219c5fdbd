/** A client's retry has put a command into the log twice, and its session executes it once. */
import * as client from 'lockstep-consensus/client';

const account: client.StateMachine<number, number, number> = {
  init: 100,
  execute: (balance, amount) => ({ value: balance - amount, response: balance - amount }),
  query: (balance) => balance,
};
const config = { machine: account, timeout: 1000, filters: true };

// The session, the serial number and the lowest unanswered serial number are all 1.
const pay = client.commandRequest('shop', 1, 1, 1, 30);
const log = [client.registerRequest('shop'), pay, pay].map((m, time) => client.EntryOf(m, time));

let machine = client.InitMachine(config);
for (const [n, entry] of log.entries()) {
  machine = client.ApplyEntry(config, machine, entry, n + 1).machine;
}
console.log(machine.value); // => 70
