/**
 * Compares all tools with the JVM's. To compare only some:
 * `node --test packages/programs/cli/test/comparisons/topics.ts`.
 */
import './comparisons/client-tools.ts';
import './comparisons/cluster-tools.ts';
import './comparisons/configs.ts';
import './comparisons/console-tools.ts';
import './comparisons/consumer-groups.ts';
import './comparisons/consumer-perf-test.ts';
import './comparisons/delete-records.ts';
import './comparisons/file-tools.ts';
import './comparisons/get-offsets.ts';
import './comparisons/jvm-broker.ts';
import './comparisons/options.ts';
import './comparisons/other-tools.ts';
import './comparisons/producer-perf-test.ts';
import './comparisons/reassign-partitions.ts';
import './comparisons/security-tools.ts';
import './comparisons/share-groups.ts';
import './comparisons/streams-groups.ts';
import './comparisons/topics.ts';
