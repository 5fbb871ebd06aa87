/** Checks a broker's log directories for failures, free space and quarantined files. */
import { KafkaError } from '@skarab/base';
import { computeReserveBytes } from '@skarab/config';
import type { ClientConnection } from '@skarab/connections';
import { type DescribeLogDirsResult, describeLogDirsApi, ErrorCode } from '@skarab/protocol';
import { REPAIR_REPORT_REQUEST, readRepairReport } from '@skarab/protocol/repair';
import { type Finding, failed, warning } from './finding.ts';

const ADVICE = 'Lower the retention of large topics, move replicas, or enlarge the disk.';

/** Closes the connection. It reports nothing about a broker that does not describe its directories to this user. */
export async function checkDisks(nodeId: number, connection: ClientConnection): Promise<Finding[]> {
  try {
    const response = await connection.send(describeLogDirsApi, { ...REPAIR_REPORT_REQUEST, topics: null });
    const findings = response.results.flatMap((result) => diskFindings(nodeId, result));
    if (readRepairReport(response)?.quarantined.length)
      findings.push(warning(`Broker ${nodeId}`, 'has quarantined files', 'Run skarab repair to see which, and why.'));
    return findings;
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error;
    return [];
  } finally {
    connection.close();
  }
}

function diskFindings(
  nodeId: number,
  { errorCode, logDir, topics, totalBytes, usableBytes }: DescribeLogDirsResult,
): Finding[] {
  const subject = `Broker ${nodeId}`;
  if (errorCode === ErrorCode.KAFKA_STORAGE_ERROR)
    return [failed(subject, `${logDir} is offline`, 'Repair its disk, and restart. skarab repair lists its replicas.')];
  if (totalBytes <= 0n) return [];
  const sizes = topics.flatMap(({ partitions }) => partitions.map(({ partitionSize }) => Number(partitionSize)));
  const sizeInBytes = sizes.reduce((sum, size) => sum + size, 0);
  const reserveBytes = computeReserveBytes(Number(totalBytes), { count: sizes.length, sizeInBytes });

  const freeBytes = Number(usableBytes);
  const free = `with ${Math.round(freeBytes / 2 ** 20)} MiB free`;
  // Producers that were stopped resume only above this level.
  if (freeBytes < 1.25 * reserveBytes)
    return [failed(subject, `${logDir} is full, ${free}`, `A full disk rejects produce requests. ${ADVICE}`)];
  const isShort = freeBytes < Math.max(2 * reserveBytes, sizeInBytes / 10);
  return isShort ? [warning(subject, `${logDir} is nearly full, ${free}`, ADVICE)] : [];
}
