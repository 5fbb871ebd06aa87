/** Links between topics, groups, schemas and connectors. */
import { Fragment } from 'preact';
import type { Links } from '../../src/api/services.ts';
import { urlOf } from './api.ts';
import { useLoaded } from './loaded.ts';
import { linkTo } from './route.ts';

interface LinksProps {
  readonly section: 'topics' | 'groups' | 'schemas' | 'connectors';
  readonly names: readonly string[];
  readonly limit?: number;
}

const LinkList = ({ section, names, limit = 5 }: LinksProps) => (
  <span class="links">
    {names.slice(0, limit).map((name, index) => (
      <Fragment key={name}>
        {index > 0 && ', '}
        <a href={linkTo([section, name])}>{name}</a>
      </Fragment>
    ))}
    {names.length > limit && ` and ${names.length - limit} more`}
  </span>
);

/** Returns a value for `Facts`, which is undefined if there is nothing to link to. */
export const linkFact = (section: LinksProps['section'], names: readonly string[] | null | undefined, limit = 5) =>
  names === null ? (
    <span class="quiet">Unknown</span>
  ) : names?.length ? (
    <LinkList section={section} names={names} limit={limit} />
  ) : undefined;

/** Returns the facts that link a topic, a group or a subject to what belongs to it. */
export function useLinkFacts(kind: 'topic' | 'group' | 'subject', name: string) {
  const { data } = useLoaded<Links>(urlOf(['links'], { [kind]: name }), 60_000);
  return {
    Topic: linkFact('topics', data?.topics),
    Schemas: linkFact('schemas', data?.subjects),
    Connectors: linkFact('connectors', data?.connectors),
  };
}
