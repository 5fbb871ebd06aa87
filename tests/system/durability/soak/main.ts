/**
 * `npm run soak -- [MINUTES]`: runs producers and consumers of @skarab/client in this process for an hour, and checks
 * that they lose no record and do not leak.
 *
 * Meanwhile members join and leave, the broker is restarted or killed, and tokens expire. Memory is measured after a
 * garbage collection.
 */
import { exitOnSignals } from '../../../harness/cluster/exit-on-signals.ts';
import { Soak } from './soak.ts';

exitOnSignals();
const minutes = Number(process.argv[2] ?? 60);
if (!(minutes > 0)) throw new Error(`the number of minutes must be greater than 0, not '${process.argv[2]}'`);
const findings = await Soak.run(minutes * 60_000, (line) => console.log(line));
console.log(findings.length === 0 ? 'every record was processed, and nothing has leaked' : findings.join('\n'));
process.exitCode = findings.length === 0 ? 0 : 1;
