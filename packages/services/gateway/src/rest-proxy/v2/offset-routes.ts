/** The v2 routes that commit and read a consumer instance's offsets, and seek. */
import { partitionName } from '@skarab/base';
import type { HttpRequest, Route } from '@skarab/http';
import { COUNT, type DeclareRoute, maybe, noted } from '@skarab/http/api';
import * as v from 'valibot';
import type { GatewayContext } from '../../context/gateway-context.ts';
import type { ConsumerInstance } from '../consumers/consumer-instance.ts';
import { offsetsFrom, PARTITION_FIELDS, PARTITIONS } from './partition-fields.ts';

/** A request to a consumer instance. */
export interface InstanceCall {
  readonly instance: ConsumerInstance;
  readonly request: HttpRequest;
}

const COMMIT = { body: maybe(offsetsFrom(-1)), returns: noted('Always empty', v.array(v.unknown())) };
const COMMITTED = {
  body: v.optional(PARTITIONS),
  returns: v.object({ offsets: v.array(v.object({ ...PARTITION_FIELDS, offset: COUNT, metadata: v.string() })) }),
};
const SEEK = { body: PARTITIONS };

export function offsetRoutes({ clients }: GatewayContext, route: DeclareRoute<InstanceCall>): Route[] {
  return [
    route('POST /offsets', 'Commits offsets', COMMIT, async ({ instance }, { body }) => {
      const { offsets } = (await body()) ?? {};
      // Clients send the offset of the last record that they have processed, but Kafka stores the offset of the next
      // record.
      await instance.commit(offsets?.map((one) => ({ ...one, offset: one.offset + 1, metadata: one.metadata ?? '' })));
      return [];
    }),
    route('GET /offsets', 'Returns committed offsets', COMMITTED, async ({ instance, request }, { body }) => {
      const wanted = new Set(((await body())?.partitions ?? instance.assignment).map(partitionName));
      const { offsets } = await clients.of(request.caller).admin().listGroupOffsets(request.params['group']!);
      return {
        offsets: offsets
          .filter((one) => wanted.has(partitionName(one)))
          .map(({ topic, partition, offset, metadata }) => ({ topic, partition, offset, metadata: metadata ?? '' })),
      };
    }),
    route('POST /positions', 'Continues at other offsets', { body: offsetsFrom(0) }, async ({ instance }, { body }) => {
      for (const { offset, topic, partition } of (await body()).offsets ?? [])
        await instance.seek(offset, [{ topic, partition }]);
    }),
    route('POST /positions/beginning', 'Continues at the start of partitions', SEEK, async ({ instance }, { body }) =>
      instance.seek('earliest', (await body()).partitions),
    ),
    route('POST /positions/end', 'Continues at the end of partitions', SEEK, async ({ instance }, { body }) =>
      instance.seek('latest', (await body()).partitions),
    ),
  ];
}
