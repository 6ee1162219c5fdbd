import { testWalks } from '../walks.ts';

testWalks('paxos');
