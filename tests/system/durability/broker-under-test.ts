/**
 * The distribution that the durability tests run: Skarab or, to validate the tests themselves, JVM Kafka with
 * SKARAB_DURABILITY_BROKER=jvm.
 */
import { type Distribution, requireKafkaJvm } from '../../harness/kafka-jvm/jvm.ts';
import { skarab } from '../../harness/raw-client/brokers.ts';

/** Falls back to Skarab if JVM Kafka cannot be installed. */
export async function brokerUnderTest(): Promise<Distribution> {
  if (process.env['SKARAB_DURABILITY_BROKER'] !== 'jvm') return skarab;
  return (await requireKafkaJvm()) ?? skarab;
}
