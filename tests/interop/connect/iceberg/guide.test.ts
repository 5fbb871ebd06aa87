// Needs Linux.
import { dirname } from 'node:path';
import { test } from 'node:test';
import { machineFactory, readSteps, root } from '../../../harness/guide.ts';
import { freePorts } from '../../../harness/ports.ts';
import { startPostgres } from '../../../harness/postgres/postgres.ts';
import { requireThirdParty } from '../../harness.ts';

test('the guide leads from PostgreSQL to a query', async (t) => {
  const [software, postgres] = [await requireThirdParty(t, 'iceberg'), await startPostgres(t)];
  if (software === undefined || postgres === undefined) return;
  const [port] = await freePorts(1);
  // Connect takes another port if its default is in use.
  const machine = machineFactory(t)('laptop', [
    [
      'skarab dev --connect',
      `${root}/bin/skarab dev --connect --no-console --listen-addr 127.0.0.1:${port} | tee dev.log`,
    ],
    ['http://127.0.0.1:8083', 'http://127.0.0.1:'],
    ['localhost:8083', `$(grep -om1 'http://127.0.0.1:[0-9]*' dev.log)`],
    ['5432', String(postgres.port)],
  ]);
  await machine.shell(`PATH='${dirname(software.iceberg.python)}:${software.postgres15}':$PATH`);
  for (const step of readSteps('docs/connect/postgres-to-iceberg.md')) await machine.run(step);
});
