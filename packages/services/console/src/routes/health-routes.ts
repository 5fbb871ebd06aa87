/** The routes of the overview page: the health checks, and the recent throughput and lag. */
import { KafkaError } from '@skarab/base';
import type { Route } from '@skarab/http';
import type { Disk } from '../api/cluster.ts';
import type { Activity, CheckName, CheckResult } from '../api/health.ts';
import { CONNECT_CAUSE, connectorFindings } from '../core/health/connector-rules.ts';
import { buildCheckResult } from '../core/health/findings.ts';
import { diskFindings, downDiskFindings, quorumFindings } from '../core/health/node-rules.ts';
import { counted } from '../core/health/wording.ts';
import { ifKnown, Unknown } from '../core/reading.ts';
import { describeActivity } from '../health/activity.ts';
import { checkBrokers } from '../health/brokers.ts';
import { checkGroups } from '../health/groups.ts';
import { checkPartitions } from '../health/partitions.ts';
import { checkTransactions } from '../health/transactions.ts';
import { checkVisibility } from '../health/visibility.ts';
import type { ClusterView } from '../host/cluster-view.ts';
import { ConsoleError, toConsoleError } from '../host/console-error.ts';
import { type Api, type RequestContext, typed } from './api.ts';
import { describeBrokers, describeDisks, describeQuorum } from './broker-routes.ts';
import { listConnectors } from './connector-routes.ts';

/** Reports a service that is down or rejects the console as a problem. Any other error fails the check. */
const serviceFailure =
  (title: string, ids: readonly string[] = []) =>
  (thrown: unknown): CheckResult => {
    const error = toConsoleError(thrown);
    if (!(error instanceof ConsoleError) || error.status !== 502) throw error;
    const text = `${title} is not available: ${error.message}`;
    const nextStep = error.advice ?? "Read its log, and check the console's credentials for it.";
    return { scope: 'Not available', problems: [{ severity: 'critical', text, nextStep, ids }] };
  };

/** The disks of each broker, as each user has last seen them. */
const lastDisks = new WeakMap<ClusterView, Map<number, readonly Disk[]>>();

const CHECKS: Record<CheckName, (context: RequestContext) => Promise<CheckResult>> = {
  brokers: async ({ view }) => checkBrokers(view, await describeBrokers(view)),
  async quorum({ view }) {
    // If the brokers do not respond, the check fails here, after one timeout.
    await view.description();
    const quorum = await describeQuorum(view).catch(async (error: unknown) => {
      if (!(error instanceof KafkaError && error.retriable)) throw error;
      // Brokers forward the request, so the controllers are to blame only if the brokers respond.
      await view.description();
      return new Unknown(error.message);
    });
    const voters = ifKnown(quorum)?.members.filter(({ role }) => role !== 'observer');
    return buildCheckResult(voters ? counted(voters.length, 'controller') : 'No response', quorumFindings(quorum));
  },
  partitions: ({ view }) => checkPartitions(view),
  async disks({ view }) {
    const [brokers, disks] = await Promise.all([describeBrokers(view), describeDisks(view)]);
    const seen = lastDisks.get(view) ?? new Map<number, readonly Disk[]>();
    lastDisks.set(view, seen);
    const findings = brokers.flatMap(({ id }) => {
      const own = disks.get(id);
      if (own === undefined) return downDiskFindings(id, seen.get(id));
      if (!(own instanceof Unknown)) seen.set(id, own);
      return diskFindings(id, own);
    });
    return buildCheckResult(counted([...disks.values()].flatMap((own) => ifKnown(own) ?? []).length, 'disk'), findings);
  },
  groups: ({ view }) => checkGroups(view),
  transactions: ({ view }) => view.cached('transactions', () => checkTransactions(view)),
  connectors: (context) =>
    listConnectors(context).then(
      (all) => buildCheckResult(counted(all.length, 'connector'), all.flatMap(connectorFindings)),
      serviceFailure('Kafka Connect', [CONNECT_CAUSE]),
    ),
  async registry({ cluster: { registry } }) {
    if (registry === undefined)
      throw new ConsoleError(404, 'This cluster has no schema registry.', 'Set schema.registry.url of the console.');
    return registry.client
      .call('GET', '/schemas/types')
      .then(() => ({ scope: 'Responds', problems: [] }), serviceFailure('The schema registry'));
  },
  visibility: ({ view }) => checkVisibility(view),
};

export function healthRoutes({ route }: Api): Route[] {
  return [
    ...Object.entries(CHECKS).map(([name, check]) =>
      route(`GET /health/${name}`, `Checks the ${name}`, { returns: typed<CheckResult>() }, check),
    ),
    route('GET /activity', 'Samples the throughput and the lag', { returns: typed<Activity>() }, ({ view }) =>
      describeActivity(view),
    ),
  ];
}
