/** List commands to compare with Redis, in the format of as-redis.ts. */
export const LISTS: Readonly<Record<string, readonly string[]>> = {
  LPUSH: [
    'lpush a 1 2 3; lrange a 0 -1',
    'lpush l x; lrange l 0 -1; lpush s x; lpush a',
    'lpush a ""; llen a',
  ],
  RPUSH: ['rpush a 1 2 3; rpush a 4; lrange a 0 -1', 'rpush s x; rpush'],
  LPUSHX: ['lpushx a 1; exists a; lpushx l y z; lrange l 0 -1; lpushx s 1'],
  RPUSHX: ['rpushx a 1; exists a; rpushx l y z; lrange l 0 -1; rpushx s 1'],
  LPOP: [
    'lpop l; lpop l; lrange l 0 -1; lpop none; lpop s',
    'lpop l 2; lpop l 0; lpop l 99; exists l; lpop l 1; lpop none 0',
    'lpop l -1; lpop l x; lpop none -1; lpop l 1 2; lpop l 1.5',
  ],
  RPOP: [
    'rpop l; rpop l 2; rpop l; rpop l; exists l',
    'rpop none 3; rpop s 3; rpop l 1 2; rpop l 0',
  ],
  LLEN: ['llen l; llen none; llen s'],
  LRANGE: [
    'lrange l 0 -1; lrange l 1 2; lrange l -2 -1; lrange l -99 99; lrange l 3 1; lrange l 4 9; lrange none 0 -1',
    'lrange l x 1; lrange l 0 x; lrange s 0 -1; lrange s x 1; lrange l -9 -8; lrange l 0 0',
  ],
  LINDEX: [
    'lindex l 0; lindex l 3; lindex l 4; lindex l -1; lindex l -4; lindex l -5; lindex none 0; lindex l x; lindex s 0; lindex none x',
  ],
  LSET: [
    'lset l 0 x; lset l -1 y; lrange l 0 -1; lset l 4 z; lset l -5 z; lset l x z; lset none 0 z; lset none x z; lset s 0 z',
  ],
  LREM: [
    'lrem l 1 a; lrange l 0 -1',
    'lrem l -1 a; lrange l 0 -1; lrem l 0 b; lrem l 5 c; lrem l 0 a; exists l',
    'lrem l 0 x; lrem none 0 x; lrem l x a; lrem s 0 a; lrem none x a',
  ],
  LTRIM: [
    'ltrim l 1 2; lrange l 0 -1',
    'ltrim l 5 9; exists l; ltrim none 0 1; ltrim l x 1; ltrim s 0 1',
    'ltrim l -2 -1; lrange l 0 -1',
  ],
  LINSERT: [
    'linsert l before b x; linsert l AFTER b y; lrange l 0 -1; linsert l before none x; linsert none before b x; linsert l beside b x',
    'linsert s before a x; linsert s beside a x; linsert l after a z; lrange l 0 -1',
  ],
  LPOS: [
    'lpos l a; lpos l b; lpos l none; lpos none a; lpos s a',
    'lpos l a rank 2; lpos l a rank -1; lpos l a rank 3; lpos l a rank -2; lpos l a rank 0',
    'lpos l a count 0; lpos l a count 1; lpos l a count 5 rank -1; lpos l none count 0; lpos none a count 1',
    'lpos l a maxlen 1 count 0; lpos l a maxlen 2 rank -1; lpos l a maxlen 0 count 0; lpos l a rank -1 maxlen 1 count 0',
    'lpos l a count -1; lpos l a maxlen -1; lpos l a rank x; lpos l a badly 1; lpos l a count; lpos l a count x; lpos none a rank 0',
  ],
  RPOPLPUSH: [
    'rpoplpush l a; rpoplpush l l; lrange l 0 -1; lrange a 0 -1; rpoplpush none a; rpoplpush l s; rpoplpush s l; rpoplpush none s',
  ],
  LMOVE: [
    'lmove l a left right; lmove l a RIGHT left; lrange l 0 -1; lrange a 0 -1; lmove l l left right; lrange l 0 -1',
    'lmove l a left up; lmove l a up left; lmove none a left right; lmove l s left left; lmove s a left left',
  ],
  LMPOP: [
    'lmpop 2 none l left; lmpop 1 l right count 2; lmpop 1 l left count 9; lmpop 2 none l left; exists l',
    'lmpop 0 l left; lmpop x l left; lmpop 1 l up; lmpop 1 l left count 0; lmpop 1 l left count x; lmpop 1 l left badly 1; lmpop 1 l left count; lmpop 2 l left; lmpop 1 s left; lmpop -1 l left',
  ],
  RENAME: [
    'rename l a; lrange a 0 -1; exists l; rename none a; rename s l2; rename t s; expiretime s; rename s s; rename none none',
  ],
  RENAMENX: ['renamenx l a; renamenx a s; renamenx none a; renamenx s s; lrange a 0 -1'],
  COPY: [
    'copy l a; copy s a; copy s a replace; get a; copy t b; expiretime b; copy none a; copy s s',
    'copy s a badly; copy s a db; copy s a db 0; copy s a db 5; copy s a replace db 0; copy s a db x',
  ],
};
