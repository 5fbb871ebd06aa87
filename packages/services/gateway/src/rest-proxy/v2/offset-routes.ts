/**
 * The offsets that a consumer instance has committed, and its positions.
 */
import type { HttpRequest, Route } from '@skarab/http';
import type { GatewayContext } from '../../context/gateway-context.ts';
import { readBody } from '../body.ts';
import { type ConsumerInstance, nameOf } from '../consumers/consumer-instance.ts';
import { offsetsIn, partitionsIn } from './partition-fields.ts';

/** Creates a route whose path is relative to a consumer instance. */
export type InstanceRoute = (
  method: string,
  path: string,
  summary: string,
  handle: (instance: ConsumerInstance, request: HttpRequest) => Promise<unknown>,
) => Route;

export function offsetRoutes({ clients }: GatewayContext, route: InstanceRoute): Route[] {
  return [
    route('POST', '/offsets', 'Commits offsets', async (instance, request) => {
      const offsets = offsetsIn((await readBody(request)) ?? {}, -1);
      // Clients send the offset of the last record that they have processed, but Kafka stores the offset of the next record.
      await instance.commit(offsets?.map((one) => ({ ...one, offset: one.offset + 1 })));
      return [];
    }),
    route('GET', '/offsets', 'Returns committed offsets', async (instance, request) => {
      const body = await readBody(request);
      const wanted = new Set((body === undefined ? instance.assignment : partitionsIn(body)).map(nameOf));
      const { offsets } = await clients.of(request.caller).admin().listGroupOffsets(request.params['group']!);
      return {
        offsets: offsets
          .filter((one) => wanted.has(nameOf(one)))
          .map(({ topic, partition, offset, metadata }) => ({ topic, partition, offset, metadata: metadata ?? '' })),
      };
    }),
    route('POST', '/positions', 'Continues at other offsets', async (instance, request) => {
      for (const { offset, topic, partition } of offsetsIn(await readBody(request), 0) ?? [])
        await instance.seek(offset, [{ topic, partition }]);
    }),
    route('POST', '/positions/beginning', 'Continues at the beginning of partitions', async (instance, request) =>
      instance.seek('earliest', partitionsIn(await readBody(request))),
    ),
    route('POST', '/positions/end', 'Continues at the end of partitions', async (instance, request) =>
      instance.seek('latest', partitionsIn(await readBody(request))),
    ),
  ];
}
