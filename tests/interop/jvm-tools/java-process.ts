/**
 * Runs a long-running Java program, such as a Connect worker, MirrorMaker or a Kafka Streams application.
 *
 * It has a small heap and only the fast compiler, because most of the time is spent on its start.
 */
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import type { KafkaJvm } from '../../harness/kafka-jvm/jvm.ts';
import { ProgramProcess } from '../program-process.ts';

export class JavaProcess extends ProgramProcess {
  /** Starts one of Kafka's scripts; `classes` (see `KafkaJvm.compile`) is appended to its class path. */
  constructor(t: TestContext, jvm: KafkaJvm, script: string, args: readonly string[], classes = '') {
    super(t, jvm.bin(script), args, {
      KAFKA_HEAP_OPTS: '-Xmx256M',
      KAFKA_JVM_PERFORMANCE_OPTS: '-XX:+UseSerialGC -XX:TieredStopAtLevel=1',
      KAFKA_LOG4J_OPTS: `-Dlog4j2.configurationFile=file:${join(jvm.home, 'conf', 'tool-log4j2.properties')}`,
      ...process.env,
      ...(classes === '' ? {} : { CLASSPATH: classes }),
    });
  }
}
