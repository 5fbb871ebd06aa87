/** The subcommands of `skarab cluster`. */
import { StateError } from '@skarab/base';
import { unregisterBroker, unregisterController } from '@skarab/client/admin';
import { ApiError, ErrorCode } from '@skarab/protocol';
import { printApiVersions } from '../broker-api-versions/show-api-versions.ts';
import type { AdminClient } from '../client/admin-client.ts';
import { columns } from '../columns.ts';
import type { ToolContext } from '../kafka-tool.ts';
import { deprecationText } from '../tool-arguments.ts';

export async function manageCluster(context: ToolContext): Promise<void> {
  const { args, stdout, connect } = context;
  if (args.has('config')) stdout.write(deprecationText('config'));
  const client = await connect({ configFile: args.value('config') });
  if (args.command === 'cluster-id') stdout.write(`Cluster ID: ${(await client.describeCluster()).clusterId}\n`);
  else if (args.command === 'list-endpoints') await listEndpoints(client, context);
  else if (args.command === 'api-versions') await printApiVersions(client, stdout, args.has('json'));
  else if (args.command === 'unregister-controller') await removeController(client, context);
  else {
    const brokerId = args.integer('id')!;
    await unregisterBroker(client, brokerId);
    stdout.write(`Broker ${brokerId} is no longer registered.\n`);
  }
}

async function removeController(client: AdminClient, { args, stdout }: ToolContext): Promise<void> {
  const controllerId = args.integer('id')!;
  try {
    await unregisterController(client, controllerId);
  } catch (error) {
    if (error instanceof ApiError && error.errorCode === ErrorCode.UNSUPPORTED_VERSION)
      stdout.write('The target cluster does not support the controller unregistration API.\n');
    throw error;
  }
  stdout.write(`Controller ${controllerId} is no longer registered.\n`);
}

async function listEndpoints(client: AdminClient, { args, stdout }: ToolContext): Promise<void> {
  const isIncludingFenced = args.has('include-fenced-brokers');
  if (isIncludingFenced && client.usesControllers)
    throw new StateError('The option --include-fenced-brokers is only supported with --bootstrap-server option');

  const { brokers } = await client.describeCluster({ includeFencedBrokers: isIncludingFenced });
  const type = client.usesControllers ? 'controller' : 'broker';
  if (args.has('json')) {
    for (const { brokerId, host, port, rack, isFenced } of brokers)
      stdout.write(`${JSON.stringify({ type, id: brokerId, host, port, rack, isFenced })}\n`);
    return;
  }

  const hostWidth = Math.max(...brokers.map(({ host }) => host.length));
  const racks = brokers.flatMap(({ rack }) => (rack === null ? [] : [rack.length]));
  const ifBroker = <T>(value: T): T[] => (client.usesControllers ? [] : [value]);
  const widths = [10, hostWidth, 10, racks.length === 0 ? 10 : Math.max(...racks), ...ifBroker(10), 15];
  stdout.write(`${columns(['ID', 'HOST', 'PORT', 'RACK', ...ifBroker('STATE'), 'ENDPOINT_TYPE'], widths)}\n`);
  for (const { brokerId, host, port, rack, isFenced } of brokers) {
    const state = ifBroker(isFenced ? 'fenced' : 'unfenced');
    stdout.write(`${columns([brokerId, host, port, String(rack), ...state, type], widths)}\n`);
  }
}
