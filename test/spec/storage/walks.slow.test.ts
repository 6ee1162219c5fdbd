import { testWalks } from '../walks.ts';

testWalks('storage');
