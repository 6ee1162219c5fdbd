/** Blocking commands to compare with Redis, in the format of as-redis.ts. */
export const WAITING: Readonly<Record<string, readonly string[]>> = {
  BLPOP: [
    'blpop l 0; blpop none l 0.1; blpop none 0.01; blpop s 0.01; blpop none s 0.01; blpop l 5; blpop l 1; exists l',
    'blpop l x; blpop l -1; blpop l ""; blpop l 1e0; blpop l',
  ],
  BRPOP: ['brpop l 0; brpop none l 0; brpop none 0.01; brpop s 0.01; brpop l x'],
  BLMPOP: [
    'blmpop 0 2 none l left; blmpop 0.01 1 none left; blmpop 0 1 l right count 9; blmpop 0.01 1 l left; blmpop x 1 l left; blmpop -1 1 l left',
    'blmpop 0 0 l left; blmpop 0 1 l up; blmpop 0 1 s left; blmpop 0 1 l left count 0; blmpop 0 x l left',
  ],
  BRPOPLPUSH: [
    'brpoplpush l a 0; lrange a 0 -1; brpoplpush none a 0.01; brpoplpush l s 0; brpoplpush l a x; brpoplpush s a 0',
  ],
  BLMOVE: [
    'blmove l a left right 0; lrange a 0 -1; blmove none a left right 0.01; blmove l a up right 0; blmove l a left right x; blmove l a up right x',
  ],
  BZPOPMIN: [
    'zadd z 1 a 2.5 b 3 c; bzpopmin none z 0; bzpopmin z 0.1; bzpopmin none 0.01; bzpopmin s 0; bzpopmin z x; bzpopmin z 1; exists z',
  ],
  BZPOPMAX: ['zadd z 1 a 2.5 b 3 c; bzpopmax z none 0; bzpopmax none 0.01; bzpopmax z -1'],
  BZMPOP: [
    'zadd z 1 a 2.5 b 3 c; bzmpop 0 1 z min; bzmpop 0 2 none z max count 5; bzmpop 0.01 1 z min; bzmpop 0 0 z min; bzmpop 0 1 z up; bzmpop x 1 z min',
  ],
};
