import type { SchemaVersion, SubjectDetails } from '../../src/api/services.ts';
import { urlOf } from '../shared/api.ts';
import { Difference } from '../shared/difference.tsx';
import { Field } from '../shared/fields.tsx';
import { words } from '../shared/format.ts';
import { Json } from '../shared/json.tsx';
import { Code, Facts, Heading } from '../shared/layout.tsx';
import { linkFact, useLinkFacts } from '../shared/links.tsx';
import { ONCE, useLoaded } from '../shared/loaded.ts';
import { currentRoute, linkWith, navigate } from '../shared/route.ts';
import { WhenLoaded } from '../shared/states.tsx';
import { isJson, Register, textOf } from './register.tsx';

function Versions({ details: { subject, versions, compatibility } }: { readonly details: SubjectDetails }) {
  const { version = String(versions.at(-1)), compare = '' } = currentRoute().query;
  const urlFor = (number: string) => (number ? urlOf(['subjects', subject, 'versions', number]) : undefined);
  const shown = useLoaded<SchemaVersion>(urlFor(version), ONCE);
  const other = useLoaded<SchemaVersion>(urlFor(compare), ONCE);
  const links = useLinkFacts('subject', subject);
  const options = Object.fromEntries(versions.map((number) => [number, `Version ${number}`]));

  return (
    <>
      <Facts
        facts={{
          Type: shown.data?.schemaType,
          'Schema ID': shown.data?.id,
          Versions: versions.length,
          Compatibility: words(compatibility),
          References: linkFact('schemas', [...new Set(shown.data?.references?.map((one) => one.subject))]),
          ...links,
        }}
      />
      <div class="search">
        <Field
          label="Show"
          name="version"
          options={options}
          initial={version}
          onInput={(version) => navigate(linkWith({ version }))}
        />
        {versions.length > 1 && (
          <Field
            label="Differences from"
            name="compare"
            options={{ ...options, '': 'No version' }}
            initial={compare}
            onInput={(compare) => navigate(linkWith({ version, compare }))}
          />
        )}
      </div>
      <WhenLoaded loaded={shown}>
        {(to) =>
          compare ? (
            <WhenLoaded loaded={other}>{(from) => <Difference before={textOf(from)} after={textOf(to)} />}</WhenLoaded>
          ) : (
            <Code>{isJson(to) ? <Json text={to.schema} /> : to.schema}</Code>
          )
        }
      </WhenLoaded>
    </>
  );
}

export function Subject({ name }: { readonly name: string }) {
  const loaded = useLoaded<SubjectDetails>(urlOf(['subjects', name]), 30_000);
  const version = loaded.data?.versions.at(-1);
  const latest = useLoaded<SchemaVersion>(
    version === undefined ? undefined : urlOf(['subjects', name, 'versions', version]),
    ONCE,
  ).data;
  return (
    <>
      <Heading parent="Schemas" title={name}>
        {latest && <Register subject={name} latest={latest} />}
      </Heading>
      <WhenLoaded loaded={loaded}>{(details) => <Versions details={details} />}</WhenLoaded>
    </>
  );
}
