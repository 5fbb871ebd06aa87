import type { SchemaUse } from '../../src/api/services.ts';
import { urlOf } from '../shared/api.ts';
import { ONCE, useLoaded } from '../shared/loaded.ts';
import { currentRoute, linkTo } from '../shared/route.ts';

/** Names the schema of a key or value. If several subjects share the schema, it links to the topic's own. */
export function SchemaLink({ id }: { readonly id: number }) {
  const { data, isStale } = useLoaded<{ uses: SchemaUse[] }>(urlOf(['schema-ids', id]), ONCE);
  const uses = isStale ? [] : (data?.uses ?? []);
  const use = uses.find(({ subject }) => subject.replace(/-(key|value)$/, '') === currentRoute().path[1]) ?? uses[0];
  if (use === undefined) return <>Schema ID {id}</>;
  return (
    <a href={linkTo(['schemas', use.subject], { version: use.version })} title={`Schema ID ${id}`}>
      {use.subject}, version {use.version}
    </a>
  );
}
