/** Authentication at a broker with SASL. */

import { testOnBoth } from '../../../../tests/harness/client-tests/both-brokers.ts';
import { compare } from './libraries.ts';

testOnBoth('connects with the right password, and names the error of a wrong one', async (broker) => {
  const brokers = [broker.addressOf('LOGIN')];
  await compare(async ({ Kafka, logLevel }) => {
    const results: unknown[] = [];
    for (const password of ['secret', 'wrong']) {
      const sasl = { mechanism: 'plain', username: 'alice', password } as const;
      const kafka = new Kafka({ brokers, sasl, logLevel: logLevel.NOTHING });
      for (const client of [kafka.producer(), kafka.admin(), kafka.consumer({ groupId: 'g' })]) {
        results.push(await client.connect().catch(({ name, retriable }) => [name, retriable]));
        await client.disconnect();
      }
    }
    return results;
  });
});
