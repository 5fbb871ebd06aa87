/** `npm run soak`: runs a load for an hour, and checks that no record is lost and that nothing leaks. */
import { parseArgs } from 'node:util';
import { parseMinutes } from '../../../../tools/options/option-values.ts';
import { exitOnSignals } from '../../../harness/cluster/exit-on-signals.ts';
import { runProductionSoak } from './production-soak.ts';
import { Soak } from './soak.ts';

const USAGE = `Usage: npm run soak -- [options]

Runs three nodes in the production shape under a steady load. Fails if a record is lost, or if the memory or the open
files of a node or of the clients do not level off.

  --minutes N   duration; default 60. Memory needs about 20 minutes to level off
  --leak        make node 1 leak, to see the verdict fail
  --restarts    soak only the clients instead, while their broker is restarted and their tokens expire
  -h, --help    print this text
`;

const { values } = parseArgs({
  options: {
    minutes: { type: 'string', default: '60' },
    leak: { type: 'boolean', default: false },
    restarts: { type: 'boolean', default: false },
    help: { type: 'boolean', short: 'h', default: false },
  },
});

if (values.help) console.log(USAGE);
else {
  exitOnSignals();
  if (values.leak && values.restarts)
    throw new Error('--leak needs the nodes of the production shape; omit --restarts');
  const durationMs = parseMinutes('--minutes', values.minutes);
  const say = (line: string): void => console.log(line);
  const findings = values.restarts
    ? await Soak.run(durationMs, say)
    : await runProductionSoak({ durationMs, hasLeak: values.leak, say });
  say(findings.length === 0 ? 'every record was processed, and nothing has leaked' : `FAILED:\n${findings.join('\n')}`);
  process.exitCode = findings.length === 0 ? 0 : 1;
}
