/** The caller chooses which unsynced blocks survive a power failure. */
import { clean, fsync, powerFails, write } from 'lockstep-consensus/storage';

const disk = write(clean({ 1: 'old', 2: 'old' }), { 1: 'new', 2: 'new' });
console.log(powerFails(disk, { kept: [2], torn: [] }, 'torn')?.disk);
// => { '1': 'old', '2': 'new' }
console.log(powerFails(fsync(disk), { kept: [], torn: [] }, 'torn')?.disk);
// => { '1': 'new', '2': 'new' }
