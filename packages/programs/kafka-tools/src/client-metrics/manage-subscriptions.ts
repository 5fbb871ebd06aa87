/** The actions of `skarab client-metrics`. Kafka stores a metrics subscription as a configuration resource. */
import { randomUuid, systemRandom } from '@skarab/base';
import type { ConfigResource } from '@skarab/client';
import { allResults, alterConfigs, describeConfigs, listConfigResources, onlyResult } from '@skarab/client/admin';
import type { ClientMetricsContext } from './client-metrics-options.ts';

const type = 'CLIENT_METRICS';

export async function manageSubscriptions({ args, stdout, connect }: ClientMetricsContext): Promise<void> {
  const name = args.value('name');
  const client = await connect();

  if (args.has('alter')) {
    const resource: ConfigResource = { type, name: name ?? randomUuid(systemRandom.bytes) };
    const changes = [...changedConfigs(args)];
    const added = Object.fromEntries(changes.filter(([, value]) => value !== ''));
    const deleted = changes.filter(([, value]) => value === '').map(([config]) => config);
    allResults(await alterConfigs(client, [{ ...resource, set: added, delete: deleted }]));
    stdout.write(`Altered client metrics config for ${resource.name}.\n`);
  } else if (args.has('delete')) {
    const { configs } = onlyResult(await describeConfigs(client, [{ type, name: name! }]));
    const change = { type, name: name!, delete: configs.map((config) => config.name) } as const;
    allResults(await alterConfigs(client, [change]));
    stdout.write(`Deleted client metrics config for ${name}.\n`);
  } else {
    const present = (await listConfigResources(client, [type])).map((resource) => resource.name);
    if (args.has('list')) {
      const lines = args.has('json') ? present.map((subscription) => JSON.stringify({ name: subscription })) : present;
      stdout.write(`${lines.join('\n')}\n`);
      return;
    }

    if (name !== undefined && !present.includes(name)) {
      stdout.write(`The client metric resource ${name} doesn't exist and doesn't have dynamic config.\n`);
      return;
    }

    for (const subscription of name === undefined ? present : [name]) {
      const { configs } = onlyResult(await describeConfigs(client, [{ type, name: subscription }]));
      if (args.has('json')) {
        const values = Object.fromEntries(configs.map((config) => [config.name, config.value]));
        stdout.write(`${JSON.stringify({ name: subscription, configs: values })}\n`);
        continue;
      }
      stdout.write(`Client metrics configs for ${subscription} are:\n`);
      for (const config of configs) stdout.write(`  ${config.name}=${config.value}\n`);
    }
  }
}

/** Yields the name and the new value of each changed configuration. An empty value deletes the configuration. */
function* changedConfigs(args: ClientMetricsContext['args']): Generator<[string, string]> {
  if (args.has('interval')) yield ['interval.ms', args.value('interval')!];
  for (const name of ['metrics', 'match'] as const) if (args.has(name)) yield [name, args.values(name).join(',')];
}
