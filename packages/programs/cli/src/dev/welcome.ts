/** What `skarab dev` prints once the node is running. The first thing to try needs nothing but Node.js. */

import type { DevService } from './dev-services.ts';

/** `where` completes the sentence `Records are …`. */
export function welcome(bootstrapServers: string, where: string, services: readonly DevService[]): string {
  const lines = services.map(({ definition, service }) => `The ${definition.title} is at ${service.url}.\n`);
  return `
Skarab is running at ${bootstrapServers}. Records are ${where}. Press Ctrl-C to stop.
${lines.join('')}
Try it in a JavaScript project: npm install kafkajs, then paste this into node or into a file hello.mjs:

  const { Kafka } = await import('kafkajs');
  const kafka = new Kafka({ brokers: ['${bootstrapServers}'], logLevel: 1 });
  const [producer, consumer] = [kafka.producer(), kafka.consumer({ groupId: 'hello' })];
  await Promise.all([producer.connect(), consumer.connect()]);
  await consumer.subscribe({ topic: 'hello', fromBeginning: true });
  await consumer.run({ eachMessage: async ({ message }) => console.log(String(message.value)) });
  await producer.send({ topic: 'hello', messages: [{ value: 'Hello, Kafka!' }] });

To run your tests with a broker of their own: skarab dev -- npm test
Other clients and Kafka's tools work as well, for example: kcat -C -b ${bootstrapServers} -t hello

`;
}
