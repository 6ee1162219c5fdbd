import { testWalks } from '../walks.ts';

testWalks('multi-paxos');
