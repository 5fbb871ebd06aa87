import { Kafka } from '@skarab/client';

const kafka = new Kafka({ bootstrapServers: process.env['KAFKA_BOOTSTRAP_SERVERS'] ?? 'localhost:9092' });
const admin = kafka.admin();

await admin.createTopics({ name: 'dlq.mails', configs: { 'errors.deadletterqueue.group.enable': true } });
await admin.alterConfigs({
  type: 'GROUP',
  name: 'mailers',
  set: { 'errors.deadletterqueue.topic.name': 'dlq.mails', 'errors.deadletterqueue.copy.record.enable': true },
});

await admin.close();
