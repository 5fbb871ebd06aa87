/** One JVM for all comparisons of a process, because it starts slowly and its first calls take long. */
import { after, type TestContext } from 'node:test';
import { requireKafkaJvm } from '../../../../../tests/harness/kafka-jvm/jvm.ts';
import type { ToolServer } from '../../../../../tests/harness/kafka-jvm/tool-server.ts';

let tools: ToolServer | undefined;
after(() => tools?.close());

/** Returns undefined if no JVM Kafka is installed; the test is then skipped. */
export async function jvmTools(t: TestContext): Promise<ToolServer | undefined> {
  const jvm = await requireKafkaJvm(t);
  tools ??= jvm?.toolServer();
  return tools;
}
