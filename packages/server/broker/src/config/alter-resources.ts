import type { AlterationOutcome } from './alteration-check.ts';

interface ConfigResource {
  readonly resourceType: number;
  readonly resourceName: string;
}

const keyOf = ({ resourceType, resourceName }: ConfigResource): string => `${resourceType}:${resourceName}`;

/**
 * Returns a response for each resource, in request order. `outcomes` holds the results that this broker has already
 * decided, keyed by the resource's position in the request. If resources without an outcome remain, `alter` sends them
 * to the controller.
 */
export async function alterResources<Resource extends ConfigResource, Response extends ConfigResource>(
  resources: readonly Resource[],
  outcomes: ReadonlyMap<number, AlterationOutcome>,
  alter: (resources: Resource[]) => Promise<readonly Response[]>,
  newResponse: (fields: ConfigResource & Partial<AlterationOutcome>) => Response,
): Promise<Response[]> {
  const remaining = resources.filter((_resource, i) => !outcomes.has(i));
  const altered = remaining.length === 0 ? [] : await alter(remaining);
  const responses = new Map(altered.map((response) => [keyOf(response), response]));
  return resources.map((resource, i) => {
    const outcome = outcomes.get(i);
    const response = outcome === undefined ? responses.get(keyOf(resource)) : undefined;
    const { resourceType, resourceName } = resource;
    return response ?? newResponse({ resourceType, resourceName, ...outcome });
  });
}
