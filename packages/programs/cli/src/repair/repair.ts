/** Runs `skarab repair` against a cluster. */
import type { AdminCluster } from '@skarab/client/admin';
import { type ProgramContext, Progress } from '@skarab/command-line';
import { connectAdminClient } from '@skarab/kafka-tools/admin-client';
import { CLUSTER_METADATA_TOPIC } from '@skarab/raft';
import { type Deletion, deleteQuarantined, type ElectionPolicy, elect, planElections } from './actions.ts';
import { deletionLine, electionLine, surveyLines } from './repair-text.ts';
import { type Selection, surveyCluster } from './survey.ts';

interface RepairRequest extends Selection, ElectionPolicy {
  readonly bootstrapServers: string;
  readonly commandConfig: string | undefined;
  readonly elects: boolean;
  readonly deletesQuarantined: boolean;
  readonly isDryRun: boolean;
  readonly isJson: boolean;
}

const SHORTENS_RETENTION = `that may shorten the retention of topics, so it needs --topic ${CLUSTER_METADATA_TOPIC}`;

/** Resolves with the exit code. */
export async function repair(request: RepairRequest, context: ProgramContext): Promise<number> {
  const cluster = connectAdminClient({
    brokers: request.bootstrapServers,
    controllers: undefined,
    configFile: request.commandConfig,
    stderr: context.stderr,
  });
  try {
    return await run(cluster, request, context);
  } finally {
    cluster.close();
  }
}

async function run(cluster: AdminCluster, request: RepairRequest, { stdout, stderr }: ProgramContext): Promise<number> {
  const { elects, deletesQuarantined, isDryRun, isJson } = request;
  const print = (result: object, lines: readonly string[]): void =>
    void stdout.write(`${isJson ? JSON.stringify(result, null, 2) : lines.join('\n')}\n`);
  const survey = await surveyCluster(cluster, request);
  if (!elects && !deletesQuarantined) {
    print(survey, surveyLines(survey));
    return survey.partitions.length === 0 ? 0 : 1;
  }

  const planned = elects ? planElections(survey, request) : [];
  const elections = isDryRun ? planned : await elect(cluster, planned);
  const deletions: Deletion[] = [];
  const progress = new Progress(stderr);
  for (const entry of deletesQuarantined ? survey.quarantined : []) {
    progress.update('Deleting quarantined files', deletions.length, survey.quarantined.length);
    const { brokerId, path, topic } = entry;
    if (topic === CLUSTER_METADATA_TOPIC && request.topic === undefined)
      deletions.push({ brokerId, path, error: SHORTENS_RETENTION });
    else deletions.push(isDryRun ? { brokerId, path } : await deleteQuarantined(cluster, entry));
  }
  progress.clear();

  const lines = [
    ...elections.map((one) => electionLine(one, isDryRun)),
    ...deletions.map((one) => deletionLine(one, isDryRun)),
  ];
  print({ ...survey, isDryRun, elections, deletions }, lines.length === 0 ? ['There is nothing to do.'] : lines);
  return [...elections, ...deletions].some(({ error }) => error !== undefined) ? 1 : 0;
}
