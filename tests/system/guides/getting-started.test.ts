// Needs Linux.
import { test } from 'node:test';
import { machineFactory, readSteps, root } from '../../harness/guide.ts';
import { freePorts } from '../../harness/ports.ts';

for (const page of [
  'README.md',
  'docs/getting-started.md',
  'docs/dead-letter-queues.md',
  'docs/deploy/http-security.md',
]) {
  test(`the commands of ${page} work in a clone`, async (t) => {
    const [port, controllerPort] = await freePorts(2);
    const options = `--listen-addr 127.0.0.1:${port} --controller-listener 127.0.0.1:${controllerPort} --log-dir ~/data`;
    const machine = machineFactory(t)('laptop', [
      // The clone is installed already, and other tests are using it.
      ['npm ci\n', ''],
      [/npm start( --(?= ))?/g, `npm start -- ${options}`],
      [/\b9092\b/g, `${port}`],
    ]);
    await machine.shell(`cd '${root}'; npm_config_update_notifier=false`);

    for (const step of readSteps(page)) {
      // The reader presses Ctrl-C before starting another broker.
      if (step.mode === 'background') await machine.interrupt();
      await machine.run(step);
    }
  });
}
