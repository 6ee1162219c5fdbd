import { testWalks } from '../walks.ts';

testWalks('client');
