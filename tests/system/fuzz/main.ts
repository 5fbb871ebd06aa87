/**
 * `npm run fuzz`: sends invalid requests to the decoders or to real nodes. options.ts describes the command line.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { exitOnSignals } from '../../harness/cluster/exit-on-signals.ts';
import { requireKafkaJvm } from '../../harness/kafka-jvm/jvm.ts';
import { skarab } from '../../harness/raw-client/brokers.ts';
import { type CampaignOptions, type CampaignReport, type Finding, generateRounds, runCampaign } from './campaign.ts';
import { fuzzDecoders } from './decoders.ts';
import { generateLargest, singly } from './largest-requests.ts';
import { type FuzzArguments, parseOptions, usage } from './options.ts';
import { formatRequests, parseRequests } from './request-text.ts';
import { shrink } from './shrink.ts';

const MINUTE_MS = 60_000;
/** Time limit for reducing one finding. */
const SHRINK_MS = 3 * MINUTE_MS;
/** Duration of the run against one cluster. */
const CAMPAIGN_MS = 2 * MINUTE_MS;

function printReport(seed: number, nodes: number, report: CampaignReport): void {
  const { sent, responded, closed, timedOut } = report.tally;
  console.log(
    `seed ${seed}, ${nodes} nodes: ${sent} requests, ${responded} responses, ${closed} connections closed, ${timedOut} timed out;`,
    `${report.acknowledged} acknowledged records verified, slowest step ${report.longest.tookMs} ms (${report.longest.what}); ${report.residentMiB.join(', ')} MiB`,
  );
}

/** Reduces the requests of a finding, writes them to a file and prints the command that replays them. */
async function reduce(
  options: CampaignOptions,
  { what, requests }: Finding,
  name: string,
  isJvm: boolean,
): Promise<void> {
  console.log(`FOUND: ${what}`);
  const endMs = performance.now() + SHRINK_MS;
  const small = await shrink(requests, async (candidate) => {
    if (performance.now() > endMs) return false;
    const { findings } = await runCampaign({ ...options, width: 1 }, [candidate], 0);
    return findings.length > 0;
  });
  const file = join(tmpdir(), `fuzz-${name}.json`);
  writeFileSync(file, formatRequests(small));
  console.log(`${small.length} of ${requests.length} requests are needed; to replay them:`);
  const flags = `${options.hasThreads ? ' --threads' : ''}${isJvm ? ' --jvm' : ''}`;
  console.log(`  npm run fuzz -- --cluster --nodes ${options.nodes}${flags} --replay ${file}`);
}

/** Resolves to the number of findings. */
async function fuzzCluster({
  nodes,
  durationMs,
  seed,
  hasThreads,
  largest,
  replay,
  jvm,
}: FuzzArguments): Promise<number> {
  const distribution = jvm ? await requireKafkaJvm() : skarab;
  if (distribution === undefined)
    throw new Error('JVM Kafka is not installed; install it with tests/harness/kafka-jvm/kafka-jvm');

  const options = { distribution, hasThreads, maxWaitMs: 5000, maxResidentMiB: 1500, width: 4 };
  if (replay !== undefined) {
    const requests = parseRequests(readFileSync(replay, 'utf8'));
    const report = await runCampaign({ ...options, nodes: nodes[0]!, width: 1 }, [requests], 0);
    printReport(seed, nodes[0]!, report);
    for (const { what } of report.findings) console.log(`FOUND: ${what}`);
    return report.findings.length;
  }

  const endMs = performance.now() + durationMs;
  if (largest) {
    const report = await runCampaign(
      { ...options, nodes: nodes[0]!, width: 1, keepsRequests: false },
      singly(generateLargest(seed)),
      endMs,
    );
    printReport(seed, nodes[0]!, report);
    for (const { what, requests } of report.findings) console.log(`FOUND: API ${requests.at(-1)?.apiKey}: ${what}`);
    return report.findings.length;
  }

  let found = 0;
  for (let i = 0; performance.now() < endMs; i++) {
    const [count, its] = [nodes[i % nodes.length]!, seed + i];
    const lastMs = Math.min(endMs, performance.now() + CAMPAIGN_MS);
    const report = await runCampaign({ ...options, nodes: count }, generateRounds(its, count, hasThreads), lastMs);
    printReport(its, count, report);
    for (const [n, finding] of report.findings.entries())
      await reduce({ ...options, nodes: count }, finding, `${its}-${n}`, jvm);
    found += report.findings.length;
  }

  return found;
}

async function main(options: FuzzArguments): Promise<void> {
  if (options.help) {
    console.log(usage);
    return;
  }
  const found = options.isCluster ? await fuzzCluster(options) : fuzzDecoders(options.seed, options.durationMs);
  process.exitCode = found === 0 ? 0 : 1;
}

exitOnSignals();

try {
  await main(parseOptions(process.argv.slice(2), Date.now()));
} catch (error) {
  console.error(`fuzz: ${error instanceof Error ? error.message : String(error)}; see npm run fuzz -- --help`);
  process.exitCode = 2;
}
