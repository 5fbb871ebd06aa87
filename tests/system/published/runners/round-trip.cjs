/**
 * What each test does: starts a broker, and writes and reads records with one client. Returns the values that it has
 * read.
 */

const VALUES = ['one', 'two', 'three'];

exports.VALUES = VALUES;

exports.withKafkajs = async ({ startBroker }, { Kafka, logLevel }) => {
  const broker = await startBroker({ topics: ['orders'] });
  const kafka = new Kafka({ brokers: [broker.bootstrapServers], logLevel: logLevel.ERROR });
  const producer = kafka.producer();
  await producer.connect();
  await producer.send({ topic: 'orders', messages: VALUES.map((value) => ({ value })) });
  await producer.disconnect();
  const consumer = kafka.consumer({ groupId: 'billing' });
  await consumer.connect();
  await consumer.subscribe({ topics: ['orders'], fromBeginning: true });
  const values = [];
  await new Promise((resolve) => {
    const eachMessage = async ({ message }) => {
      if (values.push(message.value.toString()) === VALUES.length) resolve();
    };
    consumer.run({ eachMessage });
  });
  await consumer.disconnect();
  await broker.close();
  return values;
};

exports.withPlatformatic = async ({ startBroker }, { Consumer, Producer, stringDeserializers, stringSerializers }) => {
  const broker = await startBroker({ topics: ['orders'] });
  const options = { clientId: 'test', bootstrapBrokers: [broker.bootstrapServers] };
  const producer = new Producer({ ...options, serializers: stringSerializers });
  await producer.send({ messages: VALUES.map((value) => ({ topic: 'orders', value })) });
  await producer.close();
  const consumer = new Consumer({ ...options, groupId: 'billing', deserializers: stringDeserializers });
  const stream = await consumer.consume({ topics: ['orders'], mode: 'earliest' });
  const values = [];
  for await (const { value } of stream) if (values.push(value) === VALUES.length) break;
  await consumer.close(true);
  await broker.close();
  return values;
};
