import { testWalks } from '../walks.ts';

testWalks('raft');
